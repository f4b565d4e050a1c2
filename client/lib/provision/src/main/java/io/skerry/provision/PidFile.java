package io.skerry.provision;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Identifies a process by pid and start time, which guards against pid reuse. Requires Linux.
public record PidFile(Path path) {
  private static final Path PROC = Path.of("/proc");
  private static final int STATE = 0;
  private static final int THREADS = 17;
  private static final int START_TIME = 19;

  /// Returns the pid file in a node's directory.
  public static PidFile in(Path node) {
    return new PidFile(node.resolve("pid"));
  }

  /// Returns the pid file of the standalone server that uses this directory.
  public static PidFile standalone(Path directory) {
    return new PidFile(directory.resolve("standalone.pid"));
  }

  /// Records a running process.
  public void write(long pid) throws IOException {
    String started = field(pid, START_TIME).orElse("0");
    Files.writeString(path, pid + " " + started + "\n");
  }

  public void delete() throws IOException {
    Files.deleteIfExists(path);
  }

  /// Returns the pid if the recorded process is still running.
  public Optional<Long> pid() {
    String[] fields;
    try {
      fields = Files.readString(path).strip().split(" ");
    } catch (IOException e) {
      return Optional.empty();
    }
    if (fields.length != 2 || !fields[0].matches("[0-9]{1,18}")) {
      return Optional.empty();
    }
    long pid = Long.parseLong(fields[0]);
    return field(pid, START_TIME).filter(fields[1]::equals).isPresent() && !hasExited(pid)
        ? Optional.of(pid)
        : Optional.empty();
  }

  public boolean isAlive() {
    return pid().isPresent();
  }

  /// Returns whether the process is stopped by a signal.
  public boolean isPaused() {
    return pid().map(PidFile::state).filter(s -> s.equals("T") || s.equals("t")).isPresent();
  }

  /// A zombie keeps its files and ports until its last thread has exited.
  private static boolean hasExited(long pid) {
    return state(pid).equals("Z") && Integer.parseInt(field(pid, THREADS).orElse("0")) <= 1;
  }

  private static String state(long pid) {
    return field(pid, STATE).orElse("Z");
  }

  /// Returns a field of `/proc/PID/stat`. Index 0 is the field after the command name.
  private static Optional<String> field(long pid, int index) {
    try {
      String stat = Files.readString(PROC.resolve(Long.toString(pid)).resolve("stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return index < fields.length ? Optional.of(fields[index]) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
