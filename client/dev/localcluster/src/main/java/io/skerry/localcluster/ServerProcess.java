package io.skerry.localcluster;

import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.types.Labeled;
import io.skerry.provision.PidFile;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.StandaloneFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The process of a local server. It outlives the command that starts it and is tracked by a pid
/// file.
public record ServerProcess(LocalLayout layout, LocalNode node) {

  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final int LAST_LINES_BYTES = 8192;
  private static final int COMMAND_SECONDS = 5;

  /// Starts the server unless it is running.
  public void start(Launcher launcher) throws IOException {
    if (node.embedded()) {
      new StandaloneProcess(layout).start(launcher);
    } else if (!isAlive()) {
      ProcessBuilder program = launcher.server(node, layout.config(node));
      start(launcher.detachesServers() ? detached(program) : program);
    }
  }

  /// Runs a program as this server, which must not be running, and returns its pid.
  public long start(ProcessBuilder program) throws IOException {
    long pid = spawn(program, layout.node(node.name()), log()).pid();
    pidFile().write(pid);
    return pid;
  }

  /// Lets a process outlive this command: Ctrl-C in the terminal does not reach it.
  static ProcessBuilder detached(ProcessBuilder program) {
    List<String> command = new ArrayList<>(program.command());
    if (Files.isExecutable(SETSID)) {
      command.addFirst(SETSID.toString());
    }
    return program.command(command);
  }

  /// Starts a process without input and appends its output to a log.
  static Process spawn(ProcessBuilder program, Path directory, Path log) throws IOException {
    Files.createDirectories(log.resolveSibling(""));
    return program
        .directory(directory.toFile())
        .redirectInput(Path.of("/dev/null").toFile())
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .redirectErrorStream(true)
        .start();
  }

  public Path log() {
    return node.embedded() ? new StandaloneFiles(layout.dir()).log() : layout.log(node.name());
  }

  public PidFile pidFile() {
    return node.embedded() ? new StandaloneFiles(layout.dir()).pid() : layout.pid(node.name());
  }

  public boolean isAlive() {
    return pidFile().isAlive();
  }

  /// Returns whether the server was removed from the cluster and must not be restarted. Checks the
  /// code of its last refusal too, because the cluster's node list does not distinguish a removed
  /// node from one that has not registered yet.
  boolean isRemoved() {
    return layout.isRemoved(node.name())
        || (!node.embedded() && RefusalCode.NODE_REMOVED.isTagOf(lastLogLine()));
  }

  /// The state of a server process.
  public enum State implements Labeled {
    RUNNING,
    PAUSED,
    STOPPED,
    REMOVED;

    @Override
    public String toString() {
      return label();
    }
  }

  public State state() {
    if (!isAlive() || layout.isRemoved(node.name())) {
      return isRemoved() ? State.REMOVED : State.STOPPED;
    }
    return pidFile().isPaused() ? State.PAUSED : State.RUNNING;
  }

  /// Sends a signal, such as `TERM`, and returns whether it was delivered.
  public boolean signal(String name) throws IOException {
    Optional<Long> pid = pidFile().pid();
    if (pid.isEmpty()) {
      return false;
    }
    if (name.equals("KILL")) {
      return ProcessHandle.of(pid.get()).map(ProcessHandle::destroyForcibly).orElse(false);
    }
    Process kill =
        new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid.get())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      return kill.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) && kill.exitValue() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Returns the last log line, which usually explains why the process exited.
  String lastLogLine() {
    return lastLine(log());
  }

  static String lastLine(Path log) {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      long from = Math.max(0, file.length() - LAST_LINES_BYTES);
      byte[] bytes = new byte[(int) (file.length() - from)];
      file.seek(from);
      file.readFully(bytes);
      List<String> lines =
          new String(bytes, StandardCharsets.UTF_8).lines().filter(l -> !l.isBlank()).toList();
      return lines.isEmpty() ? "the log is empty" : lines.getLast().strip();
    } catch (IOException e) {
      return "the log cannot be read";
    }
  }

  /// Throws an exception with the last log line if the process is not running.
  public void checkAlive() {
    if (!isAlive()) {
      throw ProvisionException.of(
          node.name() + " exited: " + lastLogLine() + " (log: " + log() + ")");
    }
  }
}
