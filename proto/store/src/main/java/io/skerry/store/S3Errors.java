package io.skerry.store;

import io.skerry.store.StoreException.Kind;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Objects;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/// Explains failed S3 requests. Of a response it repeats only the status and the error code,
/// because the text may quote the access key.
final class S3Errors {
  private final StoreDescriptor store;
  private final String bucket;
  private final S3Credentials credentials;

  S3Errors(StoreDescriptor store, String bucket, S3Credentials credentials) {
    this.store = store;
    this.bucket = bucket;
    this.credentials = credentials;
  }

  /// Returns the S3 error code; empty if the response has none.
  static String code(AwsServiceException failure) {
    String code = failure.awsErrorDetails() == null ? null : failure.awsErrorDetails().errorCode();
    return code != null && code.matches("[\\w.]{1,64}") ? code : "";
  }

  /// @param action the permission that the request needs, such as `s3:GetObject`
  StoreException explain(Exception failure, String action, String key) {
    return switch (failure) {
      case StoreException e -> e;
      case AwsServiceException e -> response(e, action, key);
      default -> connection(failure);
    };
  }

  private StoreException response(AwsServiceException failure, String action, String key) {
    String code = code(failure);
    String source = credentials.source();
    return switch (code) {
      case "NoSuchKey" -> StoreException.notFound(store, key);
      case "InvalidRange" -> StoreException.truncated(store, key);
      case "NoSuchBucket" ->
          unavailable(
              "bucket %s does not exist at %s; create it first".formatted(bucket, server()));
      case "InvalidAccessKeyId" ->
          denied(
              "%s does not know the access key; check the credentials in %s"
                  .formatted(server(), source));
      case "SignatureDoesNotMatch" ->
          denied("the secret key is wrong; check the credentials in " + source);
      case "ExpiredToken", "InvalidToken", "InvalidTokenId" ->
          denied("the session token is invalid or expired; renew the credentials in " + source);
      case "RequestTimeTooSkewed" ->
          unavailable("the clocks of this server and " + server() + " differ; synchronize them");
      case "AuthorizationHeaderMalformed",
          "PermanentRedirect",
          "InvalidRegion",
          "IllegalLocationConstraintException" ->
          unavailable("the bucket is in another region; give " + region(failure) + " as --region");
      case "InvalidObjectState" ->
          unavailable(
              "object %s is archived; restore it, and remove the bucket's lifecycle rule"
                  .formatted(key));
      default -> status(failure.statusCode(), code, action);
    };
  }

  private static String region(AwsServiceException failure) {
    return failure
        .awsErrorDetails()
        .sdkHttpResponse()
        .firstMatchingHeader("x-amz-bucket-region")
        .filter(it -> it.matches("[\\w-]{1,64}"))
        .orElse("its region");
  }

  private StoreException status(int status, String code, String action) {
    String answer = (server() + " answered HTTP " + status + " " + code).strip();
    if (status == 401 || status == 403) {
      return denied(
          "access denied; the credentials in %s need the permission %s on bucket %s"
              .formatted(credentials.source(), action, bucket));
    }
    boolean notS3 =
        status < 500 && status != 429 && (code.isEmpty() || code.equals("InvalidArgument"));
    return unavailable(
        notS3 ? answer + "; check that --endpoint is the address of an S3 API" : answer);
  }

  private StoreException connection(Exception failure) {
    Throwable root = failure;
    boolean tls = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      root = cause;
      tls |= cause instanceof SSLException;
      if (cause instanceof S3Credentials.UnavailableException) {
        return denied(String.valueOf(cause.getMessage()));
      }
      if (cause instanceof UnknownHostException) {
        return unavailable("cannot resolve the host name of " + server() + checkEndpoint());
      }
      if (cause instanceof ConnectException) {
        return unavailable(
            "cannot connect to " + server() + " (" + cause.getMessage() + ")" + checkEndpoint());
      }
    }
    String reason = Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
    return unavailable(
        tls
            ? ("TLS with %s failed (%s); check that the endpoint uses https and that the server's"
                    + " Java trust store has its CA")
                .formatted(server(), reason)
            : "the request to %s failed (%s)%s".formatted(server(), reason, checkEndpoint()));
  }

  private String checkEndpoint() {
    return store.endpoint().isEmpty()
        ? "; check the network, or give --endpoint for a store other than AWS"
        : "; check the endpoint and that the store is running";
  }

  private String server() {
    return store.endpoint().isEmpty() ? "AWS" : store.endpoint();
  }

  private StoreException denied(String reason) {
    return new StoreException(Kind.DENIED, store, reason);
  }

  StoreException unavailable(String reason) {
    return new StoreException(Kind.UNAVAILABLE, store, reason);
  }
}
