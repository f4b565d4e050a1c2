package io.skerry.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs external commands to completion.
public final class Commands {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Commands() {}

  /// @throws IllegalStateException with the command's output, if it fails or exceeds two minutes
  public static void run(String... command) {
    run(List.of(command), TIMEOUT);
  }

  static void run(List<String> command, Duration timeout) {
    try {
      // Redirect to a file, because reading a pipe would block without a timeout.
      Path output = Files.createTempFile("skerry-command", ".out");
      try {
        Process process =
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().close();
        boolean exited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (!exited || process.exitValue() != 0) {
          process.destroyForcibly();
          throw new IllegalStateException(
              command + (exited ? " failed: " : " timed out: ") + Files.readString(output));
        }
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
