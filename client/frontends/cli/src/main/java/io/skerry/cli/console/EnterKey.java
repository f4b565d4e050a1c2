package io.skerry.cli.console;

import io.skerry.proto.files.Subprocess;
import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Polls standard input. A blocking read would suspend a background process with SIGTTIN.
final class EnterKey {
  private static final Path STAT = Path.of("/proc/self/stat");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  // Positions after the command name in proc_pid_stat(5).
  private static final int PROCESS_GROUP = 2;
  private static final int FOREGROUND_GROUP = 5;

  private EnterKey() {}

  /// Consumes pending input and returns whether there was any.
  static boolean wasPressed() {
    try {
      int pending = System.in.available();
      return pending > 0 && isInForeground() && System.in.readNBytes(pending).length > 0;
    } catch (IOException e) {
      return false; // standard input is closed
    }
  }

  private static boolean isInForeground() throws IOException {
    if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
      return true;
    }
    if (!Files.exists(STAT)) {
      String pid = Long.toString(ProcessHandle.current().pid());
      // The state of a process in the foreground group includes a plus sign.
      return Subprocess.output(new ProcessBuilder("/bin/ps", "-o", "stat=", "-p", pid), TIMEOUT)
          .filter(state -> state.contains("+"))
          .isPresent();
    }
    String stat = Files.readString(STAT);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return fields[PROCESS_GROUP].equals(fields[FOREGROUND_GROUP]);
  }
}
