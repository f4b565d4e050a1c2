package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.health.Subject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DuplicateIdentityDetectorTest {
  private long seconds;
  private final DuplicateIdentityDetector detector =
      new DuplicateIdentityDetector(() -> TimeUnit.SECONDS.toNanos(seconds));

  private List<String> problemsAfter(long... processes) {
    for (long process : processes) {
      seconds++;
      detector.recordHeartbeat(Subject.storageNode("s1"), process, "/10.0.0." + process);
    }
    return detector.problems().stream().map(it -> it.code().tag(it.description())).toList();
  }

  @Test
  void restartsAndDelayedHeartbeatAreNotDuplicates() {
    assertEquals(List.of(), problemsAfter(1, 1, 2, 3, 4, 5, 6, 5, 6, 6, 6, 6));
  }

  @Test
  void alternatingProcessesAreReportedUntilOneStops() {
    assertEquals(
        List.of(
            "duplicate identity: two processes are sending heartbeats, from 10.0.0.2 and 10.0.0.3"
                + " [duplicate-identity]"),
        problemsAfter(1, 2, 3, 1, 2, 3, 1, 2, 3));
    seconds += 15;
    assertEquals(List.of(), problemsAfter(3));
  }
}
