package io.skerry.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shortage of processors is seen while it lasts, and only where the system tells of it.
final class ProcessorLoadTest {
  private static final long SAMPLE = ProcessorLoad.SAMPLE_NANOS;

  @TempDir Path directory;

  @Test
  void onlyTheTimeBetweenTheLastSamplesCountsAndWaitingForDisksIsIdle() throws IOException {
    Path file = Files.writeString(directory.resolve("stat"), "cpu  0 0 0 900 0 0 0 0 0 0\n");
    ProcessorLoad load = new ProcessorLoad(file, 0);
    assertFalse(load.crowded(SAMPLE));

    Files.writeString(file, "cpu  50 1 22 924 0 1 1 1 0 0\ncpu0 0 0 0 9 0 0 0 0 0 0\n");
    assertFalse(load.crowded(2 * SAMPLE - 1));
    assertTrue(load.crowded(2 * SAMPLE));

    Files.writeString(file, "cpu  125 1 22 934 15 1 1 1 0 0\n");
    assertFalse(load.crowded(3 * SAMPLE));
  }

  @Test
  void withoutFiguresThereIsNoShortage() throws IOException {
    Path file = directory.resolve("stat");
    ProcessorLoad load = new ProcessorLoad(file, 0);
    assertFalse(load.crowded(SAMPLE));

    Files.writeString(file, "cpu  0 0 0 0 0 0 0 0 0 0\n");
    assertFalse(load.crowded(2 * SAMPLE));

    Files.writeString(file, "cpu  9 0 0 0 0 0 0 0 0 0\n");
    assertTrue(load.crowded(3 * SAMPLE));
    Files.writeString(file, "something else\n");
    assertFalse(load.crowded(4 * SAMPLE));
  }
}
