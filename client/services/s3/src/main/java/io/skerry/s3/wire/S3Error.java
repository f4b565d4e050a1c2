package io.skerry.s3.wire;

/// The error codes of the gateway, with their HTTP status. All but `InsufficientStorage`,
/// `KeyConflict` and `QuotaExceeded` are defined by Amazon S3 or STS.
public enum S3Error {
  ACCESS_DENIED(403, "AccessDenied"),
  ACCESS_FORBIDDEN(403, "AccessForbidden"),
  AUTHORIZATION_HEADER_MALFORMED(400, "AuthorizationHeaderMalformed"),
  AUTHORIZATION_QUERY_PARAMETERS_ERROR(400, "AuthorizationQueryParametersError"),
  BAD_DIGEST(400, "BadDigest"),
  BUCKET_ALREADY_EXISTS(409, "BucketAlreadyExists"),
  BUCKET_ALREADY_OWNED_BY_YOU(409, "BucketAlreadyOwnedByYou"),
  BUCKET_NOT_EMPTY(409, "BucketNotEmpty"),
  ENTITY_TOO_LARGE(400, "EntityTooLarge"),
  ENTITY_TOO_SMALL(400, "EntityTooSmall"),
  EXPIRED_TOKEN(400, "ExpiredToken"),
  INCOMPLETE_BODY(400, "IncompleteBody"),
  INSUFFICIENT_STORAGE(507, "InsufficientStorage"),
  INTERNAL_ERROR(500, "InternalError"),
  INVALID_ACCESS_KEY_ID(403, "InvalidAccessKeyId"),
  INVALID_ACTION(400, "InvalidAction"),
  INVALID_ARGUMENT(400, "InvalidArgument"),
  INVALID_BUCKET_NAME(400, "InvalidBucketName"),
  INVALID_DIGEST(400, "InvalidDigest"),
  INVALID_IDENTITY_TOKEN(400, "InvalidIdentityToken"),
  INVALID_PART(400, "InvalidPart"),
  INVALID_PART_ORDER(400, "InvalidPartOrder"),
  INVALID_POLICY_DOCUMENT(400, "InvalidPolicyDocument"),
  INVALID_RANGE(416, "InvalidRange"),
  INVALID_REQUEST(400, "InvalidRequest"),
  INVALID_STORAGE_CLASS(400, "InvalidStorageClass"),
  INVALID_TAG(400, "InvalidTag"),
  INVALID_TOKEN(400, "InvalidToken"),
  INVALID_URI(400, "InvalidURI"),
  KEY_CONFLICT(409, "KeyConflict"),
  KEY_TOO_LONG_ERROR(400, "KeyTooLongError"),
  MALFORMED_POST_REQUEST(400, "MalformedPOSTRequest"),
  MALFORMED_TRAILER_ERROR(400, "MalformedTrailerError"),
  MALFORMED_XML(400, "MalformedXML"),
  MAX_MESSAGE_LENGTH_EXCEEDED(400, "MaxMessageLengthExceeded"),
  METADATA_TOO_LARGE(400, "MetadataTooLarge"),
  METHOD_NOT_ALLOWED(405, "MethodNotAllowed"),
  MISSING_CONTENT_LENGTH(411, "MissingContentLength"),
  NO_SUCH_BUCKET(404, "NoSuchBucket"),
  NO_SUCH_CORS_CONFIGURATION(404, "NoSuchCORSConfiguration"),
  NO_SUCH_KEY(404, "NoSuchKey"),
  NO_SUCH_TAG_SET(404, "NoSuchTagSet"),
  NO_SUCH_UPLOAD(404, "NoSuchUpload"),
  NO_SUCH_VERSION(404, "NoSuchVersion"),
  NOT_IMPLEMENTED(501, "NotImplemented"),
  PRECONDITION_FAILED(412, "PreconditionFailed"),
  QUOTA_EXCEEDED(403, "QuotaExceeded"),
  REQUEST_TIMEOUT(400, "RequestTimeout"),
  REQUEST_TIME_TOO_SKEWED(403, "RequestTimeTooSkewed"),
  SERVICE_UNAVAILABLE(503, "ServiceUnavailable"),
  SIGNATURE_DOES_NOT_MATCH(403, "SignatureDoesNotMatch"),
  SLOW_DOWN(503, "SlowDown"),
  VALIDATION_ERROR(400, "ValidationError"),
  X_AMZ_CONTENT_SHA256_MISMATCH(400, "XAmzContentSHA256Mismatch");

  private final int status;
  private final String code;

  S3Error(int status, String code) {
    this.status = status;
    this.code = code;
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  /// Returns an exception whose message the client will see.
  public S3Exception because(String message) {
    return new S3Exception(this, message);
  }
}
