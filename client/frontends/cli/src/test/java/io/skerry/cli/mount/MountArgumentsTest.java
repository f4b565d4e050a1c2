package io.skerry.cli.mount;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.CommandException;
import io.skerry.fuse.MountOptions;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MountArgumentsTest {
  @ParameterizedTest
  @CsvSource({"0,0", "5,5000", "0.5,500", "500ms,500", "1.5s,1500", "2m,120000", "1h,3600000"})
  void durationUnitDefaultsToSeconds(String time, long millis) {
    MountOptions options =
        MountArguments.parse("/demo", List.of("staleness=" + time, "commit=" + time));

    assertEquals(millis, options.staleness().toMillis());
    assertEquals(millis, options.commitInterval().toMillis());
  }

  @ParameterizedTest
  @CsvSource({"rw,rw,false", "soft,hard,true", "hard,soft,false"})
  void lastRetryModeApplies(String first, String second, boolean hard) {
    assertEquals(hard, MountArguments.parse("/demo", List.of(first, second)).hard());
  }

  @ParameterizedTest
  @CsvSource({"ro,off", "metrics=9442,127.0.0.1:9442", "metrics=[::]:80,[::]:80"})
  void metricsAreOffByDefaultAndOnLoopbackWithoutHost(String option, String address) {
    assertEquals(
        address,
        MountArguments.metricsAddress(List.of(option)).map(Object::toString).orElse("off"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"metrics", "metrics=", "metrics=0", "metrics=host", "metrics=:9442"})
  void rejectsInvalidMetricsAddress(String option) {
    assertThrows(CommandException.class, () -> MountArguments.metricsAddress(List.of(option)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"writeback=off", "allow_other=0", "hard="})
  void rejectsValueForFlag(String option) {
    assertThrows(CommandException.class, () -> MountArguments.parse("/demo", List.of(option)));
  }

  /// `Double.parseDouble` accepts "1d" as 1, and "NaN" would be rounded to 0.
  @ParameterizedTest
  @ValueSource(strings = {"", "s", "-1", "1d", "NaN", "3601", "61m", "5 s"})
  void rejectsInvalidDuration(String time) {
    String option = "commit=" + time;
    CommandException error =
        assertThrows(CommandException.class, () -> MountArguments.parse("/demo", List.of(option)));

    assertTrue(String.valueOf(error.getMessage()).startsWith(option + ": expected a duration"));
  }
}
