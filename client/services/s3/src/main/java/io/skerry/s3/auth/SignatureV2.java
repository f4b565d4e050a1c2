package io.skerry.s3.auth;

import io.skerry.client.s3.Gateway.Proof;
import io.skerry.s3.wire.Operation;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.time.Instant;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Reconstructs what a client signed for a URL with AWS Signature Version 2, which boto3 still
/// produces by default.
final class SignatureV2 {
  /// Must contain every parameter that selects a supported operation on another resource.
  private static final Set<String> SUBRESOURCES =
      Set.of(
          "acl",
          "attributes",
          "cors",
          "delete",
          "location",
          "partNumber",
          "tagging",
          "uploadId",
          "uploads",
          "versionId",
          "versioning",
          "versions");

  private SignatureV2() {}

  static Signature ofUrl(S3Request request, Instant now) throws S3Exception {
    String expires = request.parameter("Expires");
    if (!expires.matches("\\d{1,18}") || request.parameter("Signature").isEmpty()) {
      throw S3Error.ACCESS_DENIED.because("The URL needs AWSAccessKeyId, Expires and Signature.");
    }
    if (now.getEpochSecond() >= Long.parseLong(expires)) {
      throw S3Error.ACCESS_DENIED.because("Request has expired");
    }
    StringJoiner text = new StringJoiner("\n");
    text.add(request.method())
        .add(request.header("content-md5"))
        .add(request.header("content-type"))
        .add(expires);
    new TreeMap<>(request.headers())
        .subMap("x-amz-", "x-amz.")
        .forEach((name, value) -> text.add(name + ':' + value.trim()));
    text.add(resource(request));
    return new Signature(
        new Proof(
            request.parameter("AWSAccessKeyId"),
            "",
            text.toString(),
            request.parameter("Signature")),
        "");
  }

  private static String resource(S3Request request) throws S3Exception {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (var parameter : new TreeMap<>(request.query()).entrySet()) {
      String name = parameter.getKey();
      String value = parameter.getValue();
      if (SUBRESOURCES.contains(name) || Operation.RESPONSE_OVERRIDES.contains(name)) {
        // Values are signed unescaped, so one could swallow the parameters after it.
        if (SUBRESOURCES.stream().anyMatch(it -> value.contains("&" + it))) {
          throw S3Error.ACCESS_DENIED.because(name + " is ambiguous; use Signature Version 4.");
        }
        query.add(value.isEmpty() ? name : name + '=' + value);
      }
    }
    if (request.key().isEmpty() && !request.bucket().isEmpty()) {
      return "/" + request.bucket() + "/" + query; // boto3 signs this slash without sending it
    }
    return (request.target().virtualHost() ? "/" + request.bucket() : "")
        + request.rawPath()
        + query;
  }
}
