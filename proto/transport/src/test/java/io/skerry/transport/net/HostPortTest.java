package io.skerry.transport.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "m_1.example:1, m_1.example:1, false",
    "10.0.0.1:65535, 10.0.0.1:65535, true",
    "[fd00::7]:9400, [fd00::7]:9400, true",
    "fd00::7:9410, [fd00::7]:9410, true"
  })
  void parsesAndFormats(String text, String formatted, boolean literal) {
    assertEquals(formatted, HostPort.parse(text).toString());
    assertEquals(literal, HostPort.parse(text).literal().isPresent());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "m1",
        ":1",
        "m1:",
        "m1:0",
        "m1:65536",
        "fd00::7",
        "[fd00::7]",
        "[]:1",
        "https://m1:1"
      })
  void rejectsInvalidAddress(String text) {
    assertThrows(IllegalArgumentException.class, () -> HostPort.parse(text));
  }
}
