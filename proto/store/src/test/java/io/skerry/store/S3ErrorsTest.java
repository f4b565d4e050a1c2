package io.skerry.store;

import static io.skerry.store.StoreAssertions.assertFails;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.store.StoreException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

final class S3ErrorsTest {
  private final S3Errors errors =
      new S3Errors(
          new StoreDescriptor(1, "cold", "s3://bucket", "https://s3.invalid", "", ""),
          "bucket",
          new S3Credentials("cold", Optional.empty()));

  private String assertExplained(Kind kind, String reason, Exception failure) {
    return assertFails(
        kind,
        reason,
        () -> {
          throw errors.explain(failure, "s3:GetObject", "a");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "404, NoSuchKey, NOT_FOUND, object a is missing",
    "416, InvalidRange, TRUNCATED, object a is truncated",
    "404, NoSuchBucket, UNAVAILABLE, create it first",
    "404, '', UNAVAILABLE, address of an S3 API",
    "400, the key hunter2, UNAVAILABLE, address of an S3 API",
    "403, InvalidAccessKeyId, DENIED, does not know the access key",
    "403, SignatureDoesNotMatch, DENIED, the secret key is wrong",
    "400, ExpiredToken, DENIED, renew the credentials",
    "403, AccessDenied, DENIED, permission s3:GetObject on bucket bucket",
    "403, RequestTimeTooSkewed, UNAVAILABLE, clocks",
    "403, InvalidObjectState, UNAVAILABLE, archived",
    "301, PermanentRedirect, UNAVAILABLE, give eu-north-1 as --region",
    "503, SlowDown, UNAVAILABLE, HTTP 503 SlowDown"
  })
  void explainsResponsesWithoutQuotingThem(int status, String code, Kind kind, String reason) {
    var response =
        SdkHttpResponse.builder().statusCode(status).putHeader("x-amz-bucket-region", "eu-north-1");
    var details =
        AwsErrorDetails.builder()
            .errorCode(code)
            .errorMessage("hunter2")
            .sdkHttpResponse(response.build());
    var failure = S3Exception.builder().statusCode(status).awsErrorDetails(details.build()).build();
    assertFalse(assertExplained(kind, reason, failure).contains("hunter2"));
  }

  @Test
  void explainsFailedConnectionsByTheirCause() {
    Map.of(
            "cannot resolve", new UnknownHostException(),
            "cannot connect to https://s3.invalid", new ConnectException("refused"),
            "trust store", new SSLException(new IOException("unknown CA")),
            "(EOFException)", new EOFException())
        .forEach((reason, cause) ->
            assertExplained(Kind.UNAVAILABLE, reason, new UncheckedIOException(cause)));
    assertExplained(
        Kind.DENIED,
        "no profile",
        new IllegalStateException(new S3Credentials.UnavailableException("no profile")));
  }
}
