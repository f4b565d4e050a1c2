package io.skerry.s3.wire;

import static io.skerry.s3.auth.SdkSigner.assertError;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class XmlTest {
  @Test
  void textSurvivesARoundTrip() throws IOException {
    String text = " <a> ]]> \"'\r\n\té" + "&".repeat(200_000);
    assertEquals(
        text,
        XmlElement.parse(XmlWriter.document("R").add("Key", text).finish(), "R").textOf("Key"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<!DOCTYPE R [<!ENTITY e SYSTEM 'file:///etc/passwd'>]><R>&e;</R>",
        "<!DOCTYPE R [<!ENTITY e 'text'>]><R>&e;</R>",
        "<!DOCTYPE R SYSTEM 'http://127.0.0.1:1/'><R/>",
        "<R>&e;</R>",
        "<R>",
        "<R/><R/>",
        "<Other/>",
        ""
      })
  void refusesEntitiesAndMalformedDocuments(String document) {
    assertError(S3Error.MALFORMED_XML, () -> XmlElement.parse(document, "R"));
  }

  @Test
  void boundsTheTree() {
    assertError(
        S3Error.MALFORMED_XML, () -> XmlElement.parse("<R>".repeat(20) + "</R>".repeat(20), "R"));
    assertError(
        S3Error.MALFORMED_XML,
        () -> XmlElement.parse("<R>" + "<a/>".repeat(100_000) + "</R>", "R"));
  }

  @ParameterizedTest
  @CsvSource({
    "60, 1970-01-01T00:01:00.000Z",
    "61, 1970-01-01T00:01:01.000Z",
    "-5, 1970-01-01T00:00:00.000Z",
    "999999999999, 9999-12-31T23:59:59.000Z"
  })
  void anyTimeIsWrittenInAFormThatClientsParse(long seconds, String expected) throws IOException {
    String document =
        XmlWriter.document("R").add("Time", Instant.ofEpochSecond(seconds, 5)).finish();
    assertEquals(expected, XmlElement.parse(document, "R").textOf("Time"));
  }
}
