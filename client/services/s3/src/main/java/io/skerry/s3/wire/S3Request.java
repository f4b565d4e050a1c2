package io.skerry.s3.wire;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// A request without its body.
///
/// @param rawPath the path as it was sent, neither decoded nor normalized
/// @param query the decoded query parameters
/// @param sentHeaders by lowercase name; the values of a repeated header are joined by commas
/// @param headers `sentHeaders`, and the headers that a presigned URL carries in its query
public record S3Request(
    String method,
    String rawPath,
    Target target,
    Map<String, String> query,
    Map<String, String> sentHeaders,
    Map<String, String> headers) {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

  /// What a request addresses.
  ///
  /// @param bucket empty for the service
  /// @param key empty for the service or a bucket
  /// @param virtualHost whether the host name supplied the bucket
  public record Target(String bucket, String key, boolean virtualHost) {
    /// Splits `bucket/key`, which may start with a slash.
    public static Target ofPath(String path) {
      int start = path.startsWith("/") ? 1 : 0;
      int slash = path.indexOf('/', start);
      return slash < 0
          ? new Target(path.substring(start), "", false)
          : new Target(path.substring(start, slash), path.substring(slash + 1), false);
    }
  }

  /// Decodes a request.
  ///
  /// @param domain the host name under which buckets are virtual hosts, besides `localhost`
  public static S3Request parse(
      String method,
      String rawPath,
      String rawQuery,
      Map<String, String> headers,
      Optional<String> domain)
      throws S3Exception {
    if (!rawPath.startsWith("/")) {
      throw S3Error.INVALID_URI.because("The path must start with a slash.");
    }
    String path = UriCoding.decode(rawPath);
    String host = headers.getOrDefault("host", "");
    Target target =
        hostedBucket(host, domain)
            .map(bucket -> new Target(bucket, path.substring(1), true))
            .orElseGet(() -> Target.ofPath(path));
    if (target.bucket().isEmpty() && !path.equals("/")) {
      throw S3Error.INVALID_URI.because("The path does not name a bucket.");
    }
    Map<String, String> query = rawQuery.isEmpty() ? Map.of() : UriCoding.decodeQuery(rawQuery);
    return new S3Request(method, rawPath, target, query, headers, merge(headers, query));
  }

  private static Optional<String> hostedBucket(String hostHeader, Optional<String> domain) {
    int colon = hostHeader.lastIndexOf(':');
    String host =
        (colon < 0 ? hostHeader : hostHeader.substring(0, colon)).toLowerCase(Locale.ROOT);
    String name = domain.orElse("localhost").toLowerCase(Locale.ROOT);
    if (host.equals(name)) {
      return Optional.empty();
    }
    String suffix = host.endsWith("." + name) ? "." + name : ".localhost";
    return host.endsWith(suffix) && host.length() > suffix.length()
        ? Optional.of(host.substring(0, host.length() - suffix.length()))
        : Optional.empty();
  }

  private static Map<String, String> merge(Map<String, String> headers, Map<String, String> query)
      throws S3Exception {
    if (query.isEmpty()) {
      return headers;
    }
    Map<String, String> merged = new HashMap<>(headers);
    for (var parameter : query.entrySet()) {
      String name = parameter.getKey().toLowerCase(Locale.ROOT);
      if (isHeaderParameter(name)) {
        HeaderRules.requireValid(name, parameter.getValue());
        String other = merged.put(name, parameter.getValue());
        if (other != null && !other.equals(parameter.getValue())) {
          throw S3Error.ACCESS_DENIED.because(name + " differs between the headers and the URL.");
        }
      }
    }
    return merged;
  }

  /// Returns whether a query parameter with this lowercase name stands for a header.
  static boolean isHeaderParameter(String name) {
    return name.startsWith("x-amz-") || name.equals("content-type") || name.equals("content-md5");
  }

  /// Returns the upload that a POST form describes, with the form's fields as its headers.
  public S3Request withForm(String key, Map<String, String> fields) {
    Target object = new Target(bucket(), key, target.virtualHost());
    return new S3Request(method, rawPath, object, query, sentHeaders, fields);
  }

  public String bucket() {
    return target.bucket();
  }

  public String key() {
    return target.key();
  }

  /// Returns a header by its lowercase name, or an empty string.
  public String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /// Returns a query parameter, or an empty string.
  public String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  /// Returns a header that must be a non-negative number if it is present.
  public OptionalLong numericHeader(String name) throws S3Exception {
    String value = headers.get(name);
    return value == null ? OptionalLong.empty() : OptionalLong.of(number(name, value));
  }

  /// Returns a query parameter that must be a non-negative number if it is present.
  public OptionalLong numericParameter(String name) throws S3Exception {
    String value = query.get(name);
    return value == null ? OptionalLong.empty() : OptionalLong.of(number(name, value));
  }

  /// Parses a non-negative number.
  ///
  /// @param name for the error message
  public static long number(String name, String value) throws S3Exception {
    if (!NUMBER.matcher(value).matches()) {
      throw S3Error.INVALID_ARGUMENT.because(name + " must be a non-negative integer.");
    }
    return Long.parseLong(value);
  }

  /// Returns the requested version, or an empty string for the current one.
  public String versionId() throws S3Exception {
    if ("".equals(query.get("versionId"))) {
      throw S3Error.INVALID_ARGUMENT.because("The version ID must not be empty.");
    }
    return parameter("versionId");
  }
}
