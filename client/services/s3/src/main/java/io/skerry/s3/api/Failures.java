package io.skerry.s3.api;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.auth.KeyCache;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;

/// Translates the errors of the client library.
public final class Failures {
  private Failures() {}

  /// Returns the response to a request that failed in the library.
  public static S3Exception of(SkerryException e, S3Request request) {
    return e.errorCode() == ErrorCode.NOT_FOUND ? notFound(request) : of(e);
  }

  static S3Exception of(SkerryException e) {
    String reason = e.reason();
    return switch (e.errorCode()) {
      case STALE, CROSS_NAMESPACE -> noSuchBucket();
      case NOT_FOUND -> noSuchKey("");
      case PERMISSION_DENIED, NOT_PERMITTED, READ_ONLY, FENCED, ROLE_REFUSED, SUSPENDED ->
          S3Error.ACCESS_DENIED.because(reason);
      case UNAUTHENTICATED -> KeyCache.unknownKey();
      case VERSION_CONFLICT -> preconditionFailed();
      case INVALID_ARGUMENT, OUT_OF_RANGE -> S3Error.INVALID_ARGUMENT.because(reason);
      case NAME_TOO_LONG ->
          S3Error.KEY_TOO_LONG_ERROR.because(
              "A key is a path, in which each name has at most 255 bytes.");
      case NOT_A_DIRECTORY, IS_A_DIRECTORY, ALREADY_EXISTS, SYMBOLIC_LINK_LOOP ->
          S3Error.KEY_CONFLICT.because(
              "A key is a path, so it cannot be both a file and a directory, as in 'a' and 'a/b': "
                  + reason);
      case NOT_SUPPORTED -> S3Error.NOT_IMPLEMENTED.because(reason);
      case FILE_TOO_LARGE -> S3Error.ENTITY_TOO_LARGE.because(reason);
      case TOO_BIG -> S3Error.METADATA_TOO_LARGE.because(reason);
      case QUOTA_EXCEEDED -> S3Error.QUOTA_EXCEEDED.because(reason);
      case NO_SPACE -> S3Error.INSUFFICIENT_STORAGE.because(reason);
      case BUSY, RECLAIMING_SPACE -> S3Error.SLOW_DOWN.because(reason);
      case INTERNAL, CHECKSUM_MISMATCH, KEY_DESTROYED -> S3Error.INTERNAL_ERROR.because(reason);
      default -> S3Error.SERVICE_UNAVAILABLE.because(reason);
    };
  }

  private static S3Exception notFound(S3Request request) {
    if (request.query().containsKey("uploadId")) {
      return S3Error.NO_SUCH_UPLOAD.because(
          "The upload does not exist. It may have been completed or aborted, or have expired.");
    }
    return request.key().isEmpty() ? noSuchBucket() : noSuchKey(request.parameter("versionId"));
  }

  static S3Exception noSuchBucket() {
    return S3Error.NO_SUCH_BUCKET.because("The specified bucket does not exist.");
  }

  static S3Exception noSuchKey(String versionId) {
    return versionId.isEmpty()
        ? S3Error.NO_SUCH_KEY.because("The specified key does not exist.")
        : S3Error.NO_SUCH_VERSION.because("The specified version does not exist.");
  }

  static S3Exception preconditionFailed() {
    return S3Error.PRECONDITION_FAILED.because("At least one of the preconditions did not hold.");
  }

  static S3Exception keepsChanging() {
    return S3Error.SLOW_DOWN.because("The object was replaced repeatedly while it was being read.");
  }
}
