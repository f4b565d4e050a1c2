package io.skerry.testkit.fault;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Skews the wall clock of one server process without affecting its monotonic clock. Uses
/// libfaketime, which rereads the offset from a file every second.
public final class FakeClock {
  private static final List<Path> LIBRARIES =
      List.of(
          Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1"),
          Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1"),
          Path.of("/usr/lib64/faketime/libfaketime.so.1"));

  private final Path file;

  private FakeClock(Path file) {
    this.file = file;
  }

  /// Creates a clock with a zero offset, stored in the given directory.
  public static FakeClock in(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    FakeClock clock = new FakeClock(directory.resolve("clock-offset"));
    clock.set(Duration.ZERO);
    return clock;
  }

  /// Sets the offset from real time, which may be negative. Takes effect within one second.
  public void set(Duration offset) {
    try {
      DurableFiles.replaceWithoutSync(
          file,
          (offset.isNegative() ? "" : "+") + offset.toSeconds() + "s\n",
          FileProtection.READABLE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the environment variables that make a process use this clock.
  public Map<String, String> environment() {
    Path library =
        LIBRARIES.stream()
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() ->
                new IllegalStateException("install faketime: library not found at " + LIBRARIES));
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file.toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        // This workaround would make the JVM's timed waits return early.
        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
        "NO_FAKE_STAT", "1");
  }
}
