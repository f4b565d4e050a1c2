package io.skerry.proto.types;

/// The operating systems whose conventions a client follows.
public enum OperatingSystem {
  LINUX,
  MACOS,
  WINDOWS,
  /// Another system, which is treated as a POSIX system without `/proc`.
  OTHER;

  /// Returns the system that this process runs on.
  public static OperatingSystem current() {
    String name = System.getProperty("os.name", "");
    if (name.startsWith("Linux")) {
      return LINUX;
    }
    if (name.startsWith("Mac")) {
      return MACOS;
    }
    return name.startsWith("Windows") ? WINDOWS : OTHER;
  }
}
