package io.skerry.proto.types;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/// The machine on which this process runs.
public final class LocalHost {
  private LocalHost() {}

  /// Returns its name without a domain. Prefers the kernel's, because a DNS lookup can block while
  /// offline.
  public static String name() {
    Path kernel = Path.of("/proc/sys/kernel/hostname");
    try {
      String name =
          Files.exists(kernel)
              ? String.join("", Files.readAllLines(kernel))
              : InetAddress.getLocalHost().getHostName();
      return name.replaceFirst("\\..*", "");
    } catch (IOException e) {
      return "localhost";
    }
  }
}
