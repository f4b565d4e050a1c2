package io.skerry.localcluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// One server of a local cluster as a process: detached from the command that starts it, found
/// again by its pid file.
public record ServerProcess(LocalLayout layout, LocalNode node) {

  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final int LAST_LINES_BYTES = 8192;
  private static final int COMMAND_SECONDS = 5;

  /// Starts it unless it runs.
  public void start(Launcher launcher) throws IOException {
    if (node.embedded()) {
      new StandaloneProcess(layout).start(launcher);
    } else if (!alive()) {
      start(detached(launcher.server(node, layout.config(node))));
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
    return node.embedded() ? new StandaloneProcess(layout).log() : layout.log(node.name());
  }

  public PidFile pidFile() {
    return node.embedded() ? new StandaloneProcess(layout).pid() : layout.pid(node.name());
  }

  public boolean alive() {
    return pidFile().alive();
  }

  /// Whether it was taken out of the cluster and is not to be started any more. The cluster lists
  /// such a storage node or worker no more than one that has yet to report; it tells only them.
  boolean removed() {
    return layout.removed(node.name())
        || lastWords().contains("node " + node.name() + " was removed from the cluster");
  }

  /// running, paused, stopped or removed.
  public String state() {
    if (!alive() || layout.removed(node.name())) {
      return removed() ? "removed" : "stopped";
    }
    return pidFile().paused() ? "paused" : "running";
  }

  /// Sends a signal by name; answers whether there was a process to send it to.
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

  /// What it said last, for a process that died.
  String lastWords() {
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
      return lines.isEmpty() ? "it said nothing" : lines.getLast().strip();
    } catch (IOException e) {
      return "its log cannot be read";
    }
  }

  /// Fails with its last words when it does not live.
  public void checkAlive() {
    if (!alive()) {
      throw LocalClusterException.of(
          node.name() + " died: " + lastWords() + " (log: " + log() + ")");
    }
  }
}
