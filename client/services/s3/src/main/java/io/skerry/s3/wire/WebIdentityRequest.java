package io.skerry.s3.wire;

import io.skerry.proto.types.Secret;
import io.skerry.proto.types.TemporaryKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parameters of AssumeRoleWithWebIdentity.
///
/// @param user the name of the role
public record WebIdentityRequest(String user, String token, Duration ttl, String sessionName)
    implements Secret {
  private static final String ACTION = "AssumeRoleWithWebIdentity";
  private static final int MAX_BODY_BYTES = 32 << 10;
  private static final Set<String> PARAMETERS =
      Set.of(
          "Action", "Version", "RoleArn", "RoleSessionName", "WebIdentityToken", "DurationSeconds");
  private static final Pattern ROLE =
      Pattern.compile("arn:aws:iam::\\d{0,12}:role/([\\w.-]{1,64})");
  private static final Pattern SESSION_NAME = Pattern.compile("[\\w+=,.@-]{0,64}");

  /// Reads the parameters from the query and from a form in the body; SDKs use either.
  ///
  /// @throws S3Exception if one is missing, malformed or unsupported
  public static WebIdentityRequest read(Map<String, String> query, InputStream body)
      throws IOException {
    byte[] form = body.readNBytes(MAX_BODY_BYTES + 1);
    if (form.length > MAX_BODY_BYTES) {
      throw invalid("The request is larger than 32 KiB.");
    }
    Map<String, String> parameters;
    try {
      parameters = UriCoding.decodeQuery(new String(form, StandardCharsets.UTF_8));
    } catch (S3Exception e) {
      throw invalid("The body is not a URL-encoded form with distinct parameters.");
    }
    for (var parameter : query.entrySet()) {
      if (parameters.put(parameter.getKey(), parameter.getValue()) != null) {
        throw invalid("A parameter is both in the URL and in the body.");
      }
    }
    requireSupported(parameters);
    return of(parameters);
  }

  private static void requireSupported(Map<String, String> parameters) throws S3Exception {
    if (!ACTION.equals(parameters.get("Action"))
        || !parameters.getOrDefault("Version", "2011-06-15").equals("2011-06-15")) {
      throw S3Error.INVALID_ACTION.because(
          "The only STS action is " + ACTION + " of version 2011-06-15.");
    }
    for (String name : parameters.keySet()) {
      if (name.startsWith("Policy")) {
        throw invalid(
            "Session policies are not supported. Limit the binding with --path or --read-only.");
      }
      if (!PARAMETERS.contains(name)) {
        String shown = name.matches("[\\w.]{1,64}") ? "The parameter " + name : "A parameter";
        throw invalid(shown + " is not supported.");
      }
    }
  }

  private static WebIdentityRequest of(Map<String, String> parameters) throws S3Exception {
    Matcher role = ROLE.matcher(parameters.getOrDefault("RoleArn", ""));
    if (!role.matches()) {
      throw invalid(
          "RoleArn must be " + TemporaryKey.roleArn("USER") + "; see: skerry workload show");
    }
    String sessionName = parameters.getOrDefault("RoleSessionName", "");
    if (!SESSION_NAME.matcher(sessionName).matches()) {
      throw invalid("RoleSessionName has at most 64 letters, digits and characters of _+=,.@-");
    }
    String token = parameters.getOrDefault("WebIdentityToken", "").strip();
    if (token.isEmpty()) {
      throw invalid("WebIdentityToken is required.");
    }
    long max = TemporaryKey.MAX_TTL.toSeconds();
    String duration = parameters.getOrDefault("DurationSeconds", Long.toString(max));
    if (!duration.matches("[1-9]\\d{0,8}") || Long.parseLong(duration) > max) {
      throw invalid("DurationSeconds must be between 1 and " + max + ".");
    }
    return new WebIdentityRequest(
        role.group(1), token, Duration.ofSeconds(Long.parseLong(duration)), sessionName);
  }

  private static S3Exception invalid(String message) {
    return S3Error.VALIDATION_ERROR.because(message);
  }

  @Override
  public String toString() {
    return "WebIdentityRequest[" + user + ']';
  }
}
