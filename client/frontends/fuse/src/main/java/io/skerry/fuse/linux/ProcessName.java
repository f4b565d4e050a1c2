package io.skerry.fuse.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Identifies the program that has sent a request.
public final class ProcessName {
  private ProcessName() {}

  /// Returns false if the thread has ended, or is in another PID namespace.
  public static boolean is(int thread, String name) {
    try {
      return Files.readString(Path.of("/proc", Integer.toString(thread), "comm"))
          .equals(name + "\n");
    } catch (IOException e) {
      return false;
    }
  }
}
