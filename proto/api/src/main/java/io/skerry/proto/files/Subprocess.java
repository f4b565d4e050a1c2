package io.skerry.proto.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Runs a short program of the operating system. Thread-safe.
public final class Subprocess {
  private Subprocess() {}

  /// Runs a program without input, and kills it after the timeout or an interrupt, which stays
  /// pending. Its output must fit into a pipe.
  ///
  /// @return its standard output without surrounding white space, or empty if it cannot be started,
  ///   fails or was killed
  public static Optional<String> output(ProcessBuilder program, Duration timeout) {
    try {
      Process process = program.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      try (InputStream out = process.getInputStream()) {
        process.getOutputStream().close();
        if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)
            && process.exitValue() == 0) {
          // Its children may still hold the pipe open.
          byte[] text = out.readNBytes(out.available());
          return Optional.of(new String(text, StandardCharsets.UTF_8).strip());
        }
      } finally {
        if (process.isAlive()) {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
        }
      }
    } catch (IOException e) {
      // It is not installed, or not executable.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }
}
