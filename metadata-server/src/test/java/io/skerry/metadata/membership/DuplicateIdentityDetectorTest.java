package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DuplicateIdentityDetectorTest {
  private long seconds;
  private final DuplicateIdentityDetector twins =
      new DuplicateIdentityDetector(() -> TimeUnit.SECONDS.toNanos(seconds));

  private List<String> after(long... processes) {
    for (long process : processes) {
      seconds++;
      twins.recordHeartbeat("storage/s1", process, "/10.0.0." + process);
    }
    return twins.problems().stream().map(HealthProblem::description).toList();
  }

  @Test
  void restartsAndALateHeartbeatAreNoTwins() {
    assertEquals(List.of(), after(1, 1, 2, 3, 4, 5, 6, 5, 6, 6, 6, 6));
  }

  @Test
  void thoseThatTakeTurnsAreNamedUntilOneIsStopped() {
    assertEquals(
        List.of("it runs twice, and calls from 10.0.0.2 and 10.0.0.3"),
        after(1, 2, 3, 1, 2, 3, 1, 2, 3));
    seconds += 15;
    assertEquals(List.of(), after(3));
  }
}
