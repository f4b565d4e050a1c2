package io.skerry.proto.types;

import io.skerry.proto.files.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// The machine on which this process runs.
public final class LocalHost {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private LocalHost() {}

  /// Returns its name without a domain. Avoids DNS, because a lookup can block while offline.
  public static String name() {
    return name(OperatingSystem.current());
  }

  static String name(OperatingSystem system) {
    Optional<String> name =
        switch (system) {
          case LINUX -> kernelName();
          case WINDOWS -> Optional.ofNullable(System.getenv("COMPUTERNAME"));
          case MACOS, OTHER ->
              Subprocess.output(new ProcessBuilder("/usr/bin/uname", "-n"), TIMEOUT);
        };
    return name.orElseGet(LocalHost::resolvedName).replaceFirst("\\..*", "");
  }

  private static Optional<String> kernelName() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static String resolvedName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      return "localhost";
    }
  }
}
