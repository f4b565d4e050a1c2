package io.skerry.s3.wire;

import static io.skerry.s3.auth.SdkSigner.assertError;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoutingTest {
  private static S3Request request(String line, Map<String, String> headers) throws S3Exception {
    String[] parts = line.split("[ ?]", -1);
    return S3Request.parse(
        parts[0], parts[1], parts.length > 2 ? parts[2] : "", headers, Optional.of("s3.test"));
  }

  @ParameterizedTest
  @CsvSource({
    "s3.test, /b/a//../c%2Fd+e, b, a//../c/d+e",
    "127.0.0.1:9000, /b/, b, ''",
    "[::1]:9000, /b//, b, /",
    "My.Bucket.s3.test:9000, /a/b, my.bucket, a/b",
    "b.localhost, /, b, ''",
    "bs3.test, /, '', ''"
  })
  void findsTheBucketInTheHostOrThePath(String host, String path, String bucket, String key)
      throws IOException {
    S3Request request = request("GET " + path, Map.of("host", host));
    assertEquals(List.of(bucket, key), List.of(request.bucket(), request.key()));
  }

  @ParameterizedTest
  @CsvSource({
    "GET /, ListBuckets",
    "POST /, AssumeRoleWithWebIdentity",
    "GET /?Action=AssumeRoleWithWebIdentity, AssumeRoleWithWebIdentity",
    "GET /b?list-type=2&prefix=a&x-id=List, ListObjectsV2",
    "GET /b/?uploads, ListMultipartUploads",
    "GET /b/k?response-expires=1&partNumber=1, GetObject",
    "PUT /b/k?partNumber=1&uploadId=u, UploadPart",
    "PUT /b/k?partNumber=1&uploadId=u&X-Amz-Copy-Source=a/b, UploadPartCopy",
    "OPTIONS /b/k?anything, Preflight"
  })
  void selectsTheOperation(String line, String label) throws IOException {
    assertEquals(label, Operation.of(request(line, Map.of())).label());
  }

  @ParameterizedTest
  @CsvSource({
    "PUT /b?policy, NOT_IMPLEMENTED",
    "DELETE /b?lifecycle, NOT_IMPLEMENTED",
    "PUT /b/k?retention, NOT_IMPLEMENTED",
    "PUT /b/k?partNumber=1, NOT_IMPLEMENTED",
    "DELETE /b/k?acl, NOT_IMPLEMENTED",
    "POST /b/k?select&select-type=2, NOT_IMPLEMENTED",
    "PATCH /b/k, METHOD_NOT_ALLOWED",
    "DELETE /, METHOD_NOT_ALLOWED",
    "GET //k, INVALID_URI",
    "GET /b/%ff, INVALID_URI",
    "GET /b/%4, INVALID_URI",
    "GET /b?prefix=a&prefix=b, INVALID_ARGUMENT",
    "PUT /b/k?x-amz-meta-a=1%0Ab:2, INVALID_ARGUMENT"
  })
  void neverTakesAnUnsupportedRequestForAnother(String line, S3Error error) {
    assertError(error, () -> Operation.of(request(line, Map.of())));
  }

  @ParameterizedTest
  @CsvSource({
    "PUT, x-amz-acl, public-read, NOT_IMPLEMENTED",
    "PUT, x-amz-grant-read, id=bob, NOT_IMPLEMENTED",
    "PUT, x-amz-server-side-encryption, aws:kms, NOT_IMPLEMENTED",
    "GET, x-amz-server-side-encryption-customer-key, a, NOT_IMPLEMENTED",
    "PUT, x-amz-object-lock-mode, COMPLIANCE, NOT_IMPLEMENTED",
    "PUT, x-amz-write-offset-bytes, 1, NOT_IMPLEMENTED",
    "PUT, content-range, bytes 1-2/3, NOT_IMPLEMENTED",
    "PUT, if-unmodified-since, a, NOT_IMPLEMENTED",
    "DELETE, if-none-match, a, NOT_IMPLEMENTED",
    "PUT, x-amz-storage-class, GLACIER, INVALID_STORAGE_CLASS"
  })
  void refusesUnsupportedHeaders(String method, String name, String value, S3Error error)
      throws IOException {
    S3Request request = request(method + " /b/k", Map.of(name, value));
    assertError(error, () -> HeaderRules.check(Operation.of(request), request));
  }
}
