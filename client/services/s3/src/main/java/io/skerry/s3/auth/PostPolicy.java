package io.skerry.s3.auth;

import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The signed document that says which uploads a POST form permits.
public final class PostPolicy {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> EXEMPT =
      Set.of("awsaccesskeyid", "policy", "signature", "x-amz-signature");

  private final Instant expiration;
  private final List<Condition> conditions = new ArrayList<>();
  private long minBytes;
  private long maxBytes = Long.MAX_VALUE;

  private record Condition(String field, String value, boolean prefix) {
    boolean holds(String actual) {
      if (!prefix) {
        return actual.equals(value);
      }
      // Browsers use the last of several content types.
      return field.equals("content-type")
          ? Arrays.stream(actual.split(",", -1)).allMatch(it -> it.trim().startsWith(value))
          : actual.startsWith(value);
    }
  }

  /// Parses the `policy` field.
  public PostPolicy(String base64) throws S3Exception {
    JsonNode document;
    try {
      document = JSON.readTree(Base64.getMimeDecoder().decode(base64));
      expiration = Instant.parse(document.path("expiration").asString());
    } catch (JacksonException | IllegalArgumentException | DateTimeException e) {
      throw invalid("The policy must be base64-encoded JSON with an ISO 8601 expiration.");
    }
    if (!document.path("conditions").isArray() || document.size() != 2) {
      throw invalid("The policy must consist of an expiration and a list of conditions.");
    }
    for (JsonNode condition : document.path("conditions")) {
      add(condition);
    }
  }

  private void add(JsonNode condition) throws S3Exception {
    if (condition.isObject() && !condition.isEmpty()) {
      for (var field : condition.properties()) {
        conditions.add(new Condition(lowercase(field.getKey()), text(field.getValue()), false));
      }
      return;
    }
    if (!condition.isArray() || condition.size() != 3) {
      throw invalid("The condition " + condition + " is malformed.");
    }
    String operator = lowercase(text(condition.path(0)));
    String field = lowercase(text(condition.path(1)));
    String value = text(condition.path(2));
    if (operator.equals("content-length-range")
        && field.matches("\\d{1,18}")
        && value.matches("\\d{1,18}")) {
      minBytes = Math.max(minBytes, Long.parseLong(field));
      maxBytes = Math.min(maxBytes, Long.parseLong(value));
    } else if ((operator.equals("eq") || operator.equals("starts-with")) && field.startsWith("$")) {
      conditions.add(new Condition(field.substring(1), value, operator.equals("starts-with")));
    } else {
      throw invalid("The condition " + condition + " is malformed.");
    }
  }

  private static String text(JsonNode node) throws S3Exception {
    if (!node.isValueNode() || node.isNull()) {
      throw invalid(node + " must be a string or a number.");
    }
    return node.asString();
  }

  private static String lowercase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  private static S3Exception invalid(String message) {
    return S3Error.INVALID_POLICY_DOCUMENT.because(message);
  }

  /// Checks that the policy has not expired, that every condition holds, and that every field has a
  /// condition.
  ///
  /// @param fields by lowercase name, including `bucket`
  public void check(Map<String, String> fields, Instant now) throws S3Exception {
    if (!now.isBefore(expiration)) {
      throw S3Error.ACCESS_DENIED.because("The policy has expired.");
    }
    for (Condition condition : conditions) {
      if (!condition.holds(fields.getOrDefault(condition.field, ""))) {
        throw S3Error.ACCESS_DENIED.because(
            "The field " + condition.field + " violates the policy.");
      }
    }
    for (String name : fields.keySet()) {
      boolean exempt =
          EXEMPT.contains(name)
              || name.startsWith("x-ignore-")
              || name.startsWith("x-amz-checksum-");
      if (!exempt && conditions.stream().noneMatch(it -> it.field.equals(name))) {
        throw S3Error.ACCESS_DENIED.because(
            "The policy has no condition for the field " + name + ".");
      }
    }
  }

  /// Checks the number of bytes received so far.
  ///
  /// @param complete whether the file has ended
  public void checkLength(long bytes, boolean complete) throws S3Exception {
    if (bytes > maxBytes) {
      throw S3Error.ENTITY_TOO_LARGE.because("The policy allows at most " + maxBytes + " bytes.");
    }
    if (complete && bytes < minBytes) {
      throw S3Error.ENTITY_TOO_SMALL.because(
          "The policy requires at least " + minBytes + " bytes.");
    }
  }
}
