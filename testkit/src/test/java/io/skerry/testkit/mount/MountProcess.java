package io.skerry.testkit.mount;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs `skerry mount --foreground` in a child process, because a JVM that accesses its own mount
/// can deadlock. Closing unmounts regardless of the mount's state.
public final class MountProcess implements AutoCloseable {
  private static final long START_SECONDS = 60;
  private static final long STOP_SECONDS = 40;
  private static final long POLL_MILLIS = 20;
  private static final int MAX_LOG_LINES = 20;

  private final CliRun cli;
  private final Path dir;
  private final Path log;
  private final Process process;

  private MountProcess(CliRun cli, Path dir, Path log, Process process) {
    this.cli = cli;
    this.dir = dir;
    this.log = log;
    this.process = process;
  }

  /// Mounts a cluster path as the given user.
  ///
  /// @param dir the mount point, created if missing
  /// @param home directory for the process's configuration and log
  public static MountProcess start(
      LocalCluster cluster, String user, String path, Path dir, Path home) throws IOException {
    Files.createDirectories(home);
    return start(CliRun.of(cluster, home, List.of(user)), dir, path);
  }

  /// Mounts with explicit command-line arguments.
  ///
  /// @param arguments options followed by the cluster path
  public static MountProcess start(CliRun cli, Path dir, String... arguments) throws IOException {
    if (!isMounted(dir)) {
      Files.createDirectories(dir);
    }
    List<String> command = javaCommand(cli.home());
    command.addAll(List.of("mount", "--foreground"));
    command.addAll(List.of(arguments));
    command.add(dir.toString());
    Path log = Files.createTempFile(cli.home(), "mount-", ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(cli.home().toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(log.toFile())
            .redirectErrorStream(true)
            .start();
    MountProcess mount = new MountProcess(cli, dir, log, process);
    mount.awaitMounted();
    return mount;
  }

  static List<String> javaCommand(Path home) {
    return new CliRun(home)
        .processCommand(
            "-Xmx384m",
            "-Dlogback.configurationFile=" + System.getProperty("logback.configurationFile", ""));
  }

  private void awaitMounted() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    try {
      while (!log().contains(" mounted /")) {
        if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
          // Do not unmount: another process may own the mount point.
          process.destroy();
          throw new IllegalStateException("mount failed: " + log());
        }
      }
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  public Path dir() {
    return dir;
  }

  long pid() {
    return process.pid();
  }

  /// Returns the last lines of the process's output.
  public String log() {
    try {
      List<String> lines = Files.readString(log, StandardCharsets.UTF_8).lines().toList();
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - MAX_LOG_LINES), lines.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends SIGKILL and waits for the process to exit, leaving a stale mount.
  public void kill() {
    process.destroyForcibly();
    awaitExit();
  }

  /// Sends SIGTERM and waits for the process to exit.
  public void stop() {
    process.destroy();
    awaitExit();
  }

  /// Runs `skerry unmount` and waits for the mount process to exit.
  public void unmount() {
    runUnmount("--");
    awaitExit();
  }

  void runUnmount(String option) {
    CliRun.Result result = cli.run(List.of("unmount", option, dir.toString()));
    if (result.exitCode() != 0) {
      throw new IllegalStateException(result.err());
    }
  }

  private void awaitExit() {
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the mount process did not exit: " + log());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static boolean isMounted(Path dir) throws IOException {
    return Files.readString(Path.of("/proc/self/mountinfo")).contains(" " + dir + " ");
  }

  @Override
  public void close() {
    try {
      if (isMounted(dir)) {
        detach(dir);
      }
      process.destroy();
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /// Uses fusermount3 so that cleanup works even if the code under test is broken.
  private static void detach(Path dir) throws IOException, InterruptedException {
    Process fusermount =
        new ProcessBuilder("fusermount3", "-uz", dir.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!fusermount.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
      fusermount.destroyForcibly();
    }
  }
}
