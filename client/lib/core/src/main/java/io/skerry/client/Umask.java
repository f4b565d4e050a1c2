package io.skerry.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The umask of this process, for which Java has no API. Thread-safe.
public final class Umask {
  private static final String FIELD = "Umask:";
  private static final int PRIVATE = 077;
  private static final int PROCESS = read();

  private Umask() {}

  /// Returns the umask at the time of the first call, or 077 if the system does not report it.
  public static int ofProcess() {
    return PROCESS;
  }

  /// The system call would change the value for other threads.
  private static int read() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.startsWith(FIELD))
          .map(line -> Integer.parseInt(line.substring(FIELD.length()).strip(), 8))
          .findFirst()
          .orElse(PRIVATE);
    } catch (IOException e) {
      return PRIVATE;
    }
  }
}
