package io.skerry.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreUrlTest {
  @ParameterizedTest
  @CsvSource({
    "s3://bucket, s3://bucket",
    "s3://bucket/a/b.c//, s3://bucket/a/b.c",
    "file:///mnt/nas/, file:/mnt/nas",
    "file:/mnt/my disk/x/.., file:/mnt/my disk"
  })
  void canonicalizesUrls(String url, String canonical) {
    assertEquals(canonical, StoreUrl.parse(url).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/secret",
        "file:secret",
        "file://secret/dir",
        "https://secret/bucket",
        "s3://",
        "s3://host:9000/secret",
        "s3://bucket/../secret",
        "s3://key:secret@bucket",
        "s3://bucket?key=secret"
      })
  void rejectsUrlsWithoutQuotingThem(String url) {
    var failure = assertThrows(IllegalArgumentException.class, () -> StoreUrl.parse(url));
    assertFalse(String.valueOf(failure.getMessage()).contains("secret"), failure.getMessage());
  }

  @Test
  void validatesEndpoints() {
    assertEquals("https://host:9000/S3", StoreUrl.endpoint("HTTPS://Host:9000/S3/"));
    assertEquals("", StoreUrl.endpoint(""));
    for (String url :
        List.of("host:9000", "ftp://host", "http://a:b@host", "http://h:99999", " ")) {
      assertThrows(IllegalArgumentException.class, () -> StoreUrl.endpoint(url), url);
    }
  }
}
