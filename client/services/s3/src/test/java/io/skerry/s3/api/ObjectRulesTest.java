package io.skerry.s3.api;

import static io.skerry.s3.auth.SdkSigner.assertError;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.s3.ObjectStatus;
import io.skerry.s3.wire.S3Error;
import io.skerry.s3.wire.S3Exception;
import io.skerry.s3.wire.S3Request;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ranges, preconditions, stored headers and CORS rules.
final class ObjectRulesTest {
  private static final String BEFORE = "Thu, 01 Jan 1970 00:00:09 GMT";
  private static final String SAME = "Thu, 01 Jan 1970 00:00:10 GMT";

  private static S3Request request(Map<String, String> headers) throws S3Exception {
    return S3Request.parse("GET", "/b/k", "", headers, Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"0-0, 0, 1", "2-, 2, 8", "9-99999999999999999999, 9, 1", "-3, 7, 3", "-30, 0, 10"})
  void aRangeIsClampedToTheObject(String range, long offset, long length) throws IOException {
    assertEquals(
        Optional.of(new ByteRange(offset, length)), ByteRange.ofHeader("bytes=" + range, 10));
  }

  @Test
  void otherRangesSelectEverythingOrFail() throws IOException {
    for (String header : List.of("bytes=3-2", "bytes=-", "bytes=0-1,3-4", "lines=1-2")) {
      assertEquals(Optional.empty(), ByteRange.ofHeader(header, 10), header);
      assertError(S3Error.INVALID_ARGUMENT, () -> ByteRange.ofCopy(header, 10));
    }
    assertError(S3Error.INVALID_RANGE, () -> ByteRange.ofHeader("bytes=10-", 10));
    assertError(S3Error.INVALID_RANGE, () -> ByteRange.ofHeader("bytes=-0", 10));
    assertError(S3Error.INVALID_RANGE, () -> ByteRange.ofHeader("bytes=-1", 0));
    assertError(S3Error.INVALID_RANGE, () -> ByteRange.ofCopy("bytes=0-10", 10));
  }

  private static boolean isModified(Map<String, String> headers) throws S3Exception {
    var status =
        new ObjectStatus("k", 1, Instant.ofEpochMilli(10_500), "e", "", "", "", true, false);
    return Conditions.isModified(request(headers), "", status);
  }

  @Test
  void anEtagConditionOverridesADate() throws IOException {
    assertTrue(isModified(Map.of("if-match", "\"x\", \"e\"", "if-unmodified-since", BEFORE)));
    assertTrue(isModified(Map.of("if-none-match", "x", "if-modified-since", SAME)));
    assertFalse(isModified(Map.of("if-none-match", "W/\"e\"", "if-modified-since", BEFORE)));
    assertError(S3Error.PRECONDITION_FAILED, () -> isModified(Map.of("if-match", "W/\"e\"")));
  }

  @Test
  void datesAreComparedInSeconds() throws IOException {
    assertTrue(isModified(Map.of("if-modified-since", BEFORE, "if-unmodified-since", SAME)));
    assertTrue(isModified(Map.of("if-modified-since", "tomorrow")));
    assertFalse(isModified(Map.of("if-modified-since", SAME)));
    assertError(
        S3Error.PRECONDITION_FAILED, () -> isModified(Map.of("if-unmodified-since", BEFORE)));
  }

  @Test
  void onlyTheObjectsOwnHeadersAreStored() throws IOException {
    String stored =
        StoredHeaders.of(
            request(
                Map.of(
                    "content-encoding", "aws-chunked, gzip", "x-amz-meta-a", "", "cookie", "c")));
    assertEquals(
        Map.of("Content-Encoding", "gzip", "x-amz-meta-a", ""), StoredHeaders.parse(stored));
    assertError(
        S3Error.METADATA_TOO_LARGE,
        () -> StoredHeaders.of(request(Map.of("x-amz-meta-a", "é".repeat(5000)))));
  }

  @Test
  void anAttributeWrittenByAnotherClientCannotInjectHeaders() {
    String stored = "set-cookie: a\nx-amz-meta-a: 1\rb: 2\nx-amz-meta-c d: 3\n\ncontent-type: a/b";
    assertEquals(Map.of("Content-Type", "a/b"), StoredHeaders.parse(stored));
  }

  @ParameterizedTest
  @CsvSource({
    "https://a.example.com, PUT, X-Amz-Date, true",
    "https://a.example.com, GET, x-amz-date, false",
    "https://a.example.com, PUT, cookie, false",
    "https://example.com, PUT, x-amz-date, false",
    "https://a.example.com.evil.test, PUT, x-amz-date, false"
  })
  void aCorsRuleMustMatchOriginMethodAndHeaders(
      String origin, String method, String header, boolean allowed) {
    var rule =
        new CorsRules.Rule(
            "",
            List.of("https://*.example.com"),
            List.of("PUT"),
            List.of("x-amz-*"),
            List.of(),
            "");
    CorsRules rules = CorsRules.ofStored(new CorsRules(List.of(rule)).toXml().finish());
    assertEquals(allowed, rules.find(origin, method, List.of(header)).isPresent());
  }
}
