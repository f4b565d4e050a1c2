package io.skerry.testkit.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandsTest {
  @Test
  void hungCommandTimesOut() {
    var failure =
        assertThrows(
            IllegalStateException.class,
            () -> Commands.run(List.of("sleep", "60"), Duration.ofMillis(10)));
    assertEquals("[sleep, 60] timed out: ", failure.getMessage());
  }
}
