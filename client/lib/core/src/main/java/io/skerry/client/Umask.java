package io.skerry.client;

import io.skerry.proto.files.Subprocess;
import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The umask of this process, for which Java has no API. Thread-safe.
public final class Umask {
  private static final String FIELD = "Umask:";
  private static final int PRIVATE = 077;
  private static final int WINDOWS = 022;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PROCESS = read(OperatingSystem.current());

  private Umask() {}

  /// Returns the umask at the time of the first call, or 077 if the system does not report it.
  /// Windows has no umask, and gets the customary 022.
  public static int ofProcess() {
    return PROCESS;
  }

  /// Returns whether a umask alone makes a new entry owner-only, in which case such a mode does not
  /// show that the entry is private.
  public static boolean isOwnerOnly(int umask, boolean directory) {
    return ((directory ? 077 : 066) & ~umask) == 0;
  }

  /// The system call would change the value for other threads.
  static int read(OperatingSystem system) {
    return switch (system) {
      case LINUX -> readStatus();
      case WINDOWS -> WINDOWS;
      case MACOS, OTHER ->
          Subprocess.output(new ProcessBuilder("/bin/sh", "-c", "umask"), TIMEOUT)
              .filter(text -> text.matches("[0-7]{1,4}"))
              .map(text -> Integer.parseInt(text, 8))
              .orElse(PRIVATE);
    };
  }

  private static int readStatus() {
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
