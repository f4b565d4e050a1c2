package io.skerry.s3.auth;

import io.skerry.client.s3.Gateway.Proof;
import io.skerry.s3.wire.Dates;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import io.skerry.s3.wire.UriCoding;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reconstructs what a client signed with AWS Signature Version 4. Any region is accepted.
final class SignatureV4 {
  static final String ALGORITHM = "AWS4-HMAC-SHA256";

  private static final Duration MAX_SKEW = Duration.ofMinutes(15);
  private static final Duration MAX_URL_LIFETIME = Duration.ofDays(7);
  private static final String PAYLOAD_HASH = "x-amz-content-sha256";
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withResolverStyle(ResolverStyle.STRICT);
  private static final Pattern CREDENTIAL =
      Pattern.compile("([^/]{1,128})/((\\d{8})/[\\w.-]{0,64}/s3/aws4_request)");
  private static final Pattern SPACES = Pattern.compile("[ \\t]+");

  private SignatureV4() {}

  record Credential(String accessKeyId, String scope) {
    static Credential parse(String text, String timestamp, S3Error malformed) throws S3Exception {
      Matcher parts = CREDENTIAL.matcher(text);
      if (!parts.matches()) {
        throw malformed.because("The credential must be KEY/DATE/REGION/s3/aws4_request.");
      }
      if (!timestamp.startsWith(parts.group(3))) {
        throw malformed.because("The date of the credential is not that of the request.");
      }
      return new Credential(parts.group(1), parts.group(2));
    }

    Proof proof(String stringToSign, String signature) {
      return new Proof(accessKeyId, scope, stringToSign, signature);
    }

    Signature sign(String timestamp, String canonicalRequest, String signature) {
      String text =
          ALGORITHM + '\n' + timestamp + '\n' + scope + '\n' + Hashes.sha256(canonicalRequest);
      return new Signature(proof(text, signature), timestamp);
    }
  }

  static void requireAlgorithm(String algorithm) throws S3Exception {
    if (!algorithm.equals(ALGORITHM)) {
      throw S3Error.INVALID_REQUEST.because(
          "The signature algorithm is not supported. Please use " + ALGORITHM + ".");
    }
  }

  static Signature ofHeader(S3Request request, Instant now) throws S3Exception {
    Map<String, String> parts = authorization(request.header("authorization"));
    String timestamp = request.header("x-amz-date");
    if (timestamp.isEmpty()) {
      timestamp =
          Dates.parse(request.header("date"))
              .map(it -> TIMESTAMP.format(it.atOffset(ZoneOffset.UTC)))
              .orElse("");
    }
    Instant signed = time(timestamp, S3Error.ACCESS_DENIED);
    if (Duration.between(signed, now).abs().compareTo(MAX_SKEW) > 0) {
      throw S3Error.REQUEST_TIME_TOO_SKEWED.because(
          "The request time differs from the gateway's clock by more than 15 minutes.");
    }
    if (request.header(PAYLOAD_HASH).isEmpty()) {
      throw S3Error.INVALID_REQUEST.because("The header " + PAYLOAD_HASH + " is required.");
    }
    return Credential.parse(
            parts.getOrDefault("Credential", ""), timestamp, S3Error.AUTHORIZATION_HEADER_MALFORMED)
        .sign(
            timestamp,
            canonicalRequest(request, parts.getOrDefault("SignedHeaders", "")),
            parts.getOrDefault("Signature", ""));
  }

  private static Map<String, String> authorization(String header) throws S3Exception {
    int space = header.indexOf(' ');
    requireAlgorithm(space < 0 ? header : header.substring(0, space));
    Map<String, String> parts = new HashMap<>();
    String[] pairs = header.substring(space + 1).split(",", -1);
    for (String pair : pairs) {
      int equals = pair.indexOf('=');
      parts.put(pair.substring(0, Math.max(equals, 0)).trim(), pair.substring(equals + 1).trim());
    }
    if (pairs.length != 3
        || !parts.keySet().containsAll(List.of("Credential", "SignedHeaders", "Signature"))) {
      throw S3Error.AUTHORIZATION_HEADER_MALFORMED.because(
          "The Authorization header needs Credential, SignedHeaders and Signature.");
    }
    return parts;
  }

  static Signature ofUrl(S3Request request, Instant now) throws S3Exception {
    S3Error malformed = S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR;
    requireAlgorithm(request.parameter("X-Amz-Algorithm"));
    String timestamp = request.parameter("X-Amz-Date");
    Instant signed = time(timestamp, malformed);
    String expires = request.parameter("X-Amz-Expires");
    if (!expires.matches("-?\\d{1,9}") || Long.parseLong(expires) > MAX_URL_LIFETIME.toSeconds()) {
      throw malformed.because("X-Amz-Expires must be a number of seconds, up to seven days.");
    }
    if (!now.isBefore(signed.plusSeconds(Long.parseLong(expires)))) {
      throw S3Error.ACCESS_DENIED.because("Request has expired");
    }
    if (signed.isAfter(now.plus(MAX_SKEW))) {
      throw S3Error.ACCESS_DENIED.because("Request is not valid yet");
    }
    return Credential.parse(request.parameter("X-Amz-Credential"), timestamp, malformed)
        .sign(
            timestamp,
            canonicalRequest(request, request.parameter("X-Amz-SignedHeaders")),
            request.parameter("X-Amz-Signature"));
  }

  private static Instant time(String timestamp, S3Error malformed) throws S3Exception {
    try {
      return LocalDateTime.parse(timestamp, TIMESTAMP).toInstant(ZoneOffset.UTC);
    } catch (DateTimeException e) {
      throw malformed.because("The request needs a valid X-Amz-Date, such as 20130524T000000Z.");
    }
  }

  private static String canonicalRequest(S3Request request, String signedHeaders)
      throws S3Exception {
    List<String> names = List.of(signedHeaders.split(";", -1));
    requireSigned(request, names);
    StringBuilder text = new StringBuilder(512).append(request.method()).append('\n');
    text.append(canonicalPath(request.rawPath())).append('\n');
    text.append(canonicalQuery(request)).append('\n');
    for (String name : names) {
      String value = request.sentHeaders().getOrDefault(name, "");
      if (value.contains("  ") || value.indexOf('\t') >= 0) {
        value = SPACES.matcher(value).replaceAll(" ");
      }
      text.append(name).append(':').append(value.trim()).append('\n');
    }
    text.append('\n').append(signedHeaders).append('\n');
    return text.append(request.headers().getOrDefault(PAYLOAD_HASH, "UNSIGNED-PAYLOAD")).toString();
  }

  /// Otherwise the holder of a presigned URL could add headers, such as a copy source. The payload
  /// hash has its own line in the canonical request.
  private static void requireSigned(S3Request request, List<String> signed) throws S3Exception {
    if (!signed.contains("host")) {
      throw S3Error.ACCESS_DENIED.because("The header host must be signed.");
    }
    for (String name : request.sentHeaders().keySet()) {
      if (name.startsWith("x-amz-") && !name.equals(PAYLOAD_HASH) && !signed.contains(name)) {
        throw S3Error.ACCESS_DENIED.because("The header " + name + " must be signed.");
      }
    }
  }

  /// Clients may send other escapes than they sign. Empty and dot segments are kept.
  private static String canonicalPath(String rawPath) throws S3Exception {
    StringJoiner path = new StringJoiner("/");
    for (String segment : rawPath.split("/", -1)) {
      path.add(UriCoding.encode(UriCoding.decode(segment)));
    }
    return path.toString();
  }

  private static String canonicalQuery(S3Request request) {
    Map<String, String> sorted = new TreeMap<>();
    request.query().forEach((name, value) -> sorted.put(UriCoding.encode(name), value));
    sorted.remove("X-Amz-Signature");
    StringJoiner query = new StringJoiner("&");
    sorted.forEach((name, value) -> query.add(name + '=' + UriCoding.encode(value)));
    return query.toString();
  }
}
