package io.skerry.s3.api;

import io.skerry.client.s3.ObjectStatus;
import io.skerry.client.s3.WriteCondition;
import io.skerry.s3.wire.Dates;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.time.Instant;
import java.util.Optional;

/// ETags and the preconditions of RFC 9110, section 13.
final class Conditions {
  private Conditions() {}

  static String quote(String etag) {
    return '"' + etag + '"';
  }

  /// Accepts an ETag without quotes, as Amazon S3 does.
  static String unquote(String etag) {
    String text = etag.trim();
    return text.length() > 2 && text.startsWith("\"") && text.endsWith("\"")
        ? text.substring(1, text.length() - 1)
        : text;
  }

  static WriteCondition forWrite(S3Request request) throws S3Exception {
    return new WriteCondition(single(request, "if-match"), single(request, "if-none-match"));
  }

  private static String single(S3Request request, String name) throws S3Exception {
    String value = request.header(name);
    if (value.contains(",")) {
      throw S3Error.NOT_IMPLEMENTED.because("A write supports only one ETag in " + name + ".");
    }
    if (value.isEmpty() && request.headers().containsKey(name)) {
      throw S3Error.INVALID_ARGUMENT.because(name + " must not be empty.");
    }
    return unquote(value);
  }

  /// Evaluates the conditions of a read.
  ///
  /// @param prefix precedes the header names; empty, or `x-amz-copy-source-`
  /// @return false if the client already has this content
  /// @throws S3Exception PreconditionFailed
  static boolean isModified(S3Request request, String prefix, ObjectStatus status)
      throws S3Exception {
    String match = request.header(prefix + "if-match");
    if (match.isEmpty()
        ? isNewer(status, request.header(prefix + "if-unmodified-since")).orElse(false)
        : !contains(match, status.etag())) {
      throw Failures.preconditionFailed();
    }
    String noneMatch = request.header(prefix + "if-none-match");
    return noneMatch.isEmpty()
        ? isNewer(status, request.header(prefix + "if-modified-since")).orElse(true)
        : !contains(noneMatch.replace("W/", ""), status.etag());
  }

  /// Returns false if `If-Range` names other content, so that the whole object must be sent.
  static boolean allowsRange(S3Request request, ObjectStatus status) {
    String validator = request.header("if-range");
    return validator.isEmpty()
        || unquote(validator).equals(status.etag())
        || validator.equals(Dates.format(status.modified()));
  }

  private static Optional<Boolean> isNewer(ObjectStatus status, String date) {
    return Dates.parse(date)
        .map(Instant::getEpochSecond)
        .map(it -> Dates.seconds(status.modified()) > it);
  }

  private static boolean contains(String list, String etag) {
    for (String item : list.split(",", -1)) {
      if (item.trim().equals("*") || unquote(item).equals(etag)) {
        return true;
      }
    }
    return false;
  }
}
