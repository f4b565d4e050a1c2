package io.skerry.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantityTest {
  @ParameterizedTest
  @CsvSource({"0,0", "1023,1023", "1024,1.0K", "1536,1.5K", "20971520,20M", "1099511627776,1.0T"})
  void formatsBytesLikeLs(long bytes, String text) {
    assertEquals(text, Quantity.formatBytes(bytes));
  }

  @ParameterizedTest
  @CsvSource({"10,10", "4K,4096", "1.5M,1572864", "2GiB,2147483648", "7B,7", "1k,1024"})
  void parsesSizes(String text, long bytes) {
    assertEquals(bytes, Quantity.parseBytes(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "-1", "1Q", "K", "NaN"})
  void invalidSizeIsUsageError(String text) {
    assertEquals(
        ExitCode.USAGE,
        assertThrows(CommandException.class, () -> Quantity.parseBytes(text)).exitCode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"90s", "30m", "12h", "7d"})
  void durationRoundTrips(String text) {
    assertEquals(text, Quantity.formatDuration(Quantity.parseDuration(text)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "7", "d", "-1d", "1w", "1.5h", "500ms", "99999999999d"})
  void rejectsInvalidDuration(String text) {
    assertThrows(CommandException.class, () -> Quantity.parseDuration(text));
  }

  @ParameterizedTest
  @CsvSource({
    "0,0",
    "1023,1023",
    "1024,1.0K",
    "1025,1.1K",
    "10239,10K",
    "10241,11K",
    "1048575,1.0M"
  })
  void roundsUpLikeCoreutils(long bytes, String text) {
    assertEquals(text, Quantity.formatBytesRoundedUp(bytes));
  }
}
