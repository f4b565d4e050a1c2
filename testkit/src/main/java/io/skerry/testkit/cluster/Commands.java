package io.skerry.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Other programs, run to their end.
public final class Commands {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Commands() {}

  /// @throws IllegalStateException with what it said, if it fails or takes more than two minutes
  public static void run(String... command) {
    run(List.of(command), TIMEOUT);
  }

  static void run(List<String> command, Duration timeout) {
    try {
      // Who reads a pipe to its end waits without a deadline.
      Path said = Files.createTempFile("skerry-command", ".out");
      try {
        Process process =
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        process.getOutputStream().close();
        boolean ended = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (!ended || process.exitValue() != 0) {
          process.destroyForcibly();
          throw new IllegalStateException(
              command + (ended ? " failed: " : " hangs: ") + Files.readString(said));
        }
      } finally {
        Files.delete(said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
