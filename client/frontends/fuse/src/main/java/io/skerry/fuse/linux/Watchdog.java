package io.skerry.fuse.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs an idle shell that aborts the FUSE connection when this process dies (ADR 0029). The kernel
/// aborts it only after the last thread exits, but a thread that is invalidating pages may sleep
/// uninterruptibly on a request that will never get a reply.
final class Watchdog {
  private static final long START_TIMEOUT_SECONDS = 10;

  /// Standard output is the connection's `abort` file. SIGUSR1 arrives when the parent thread dies,
  /// whereas standard input closes only with the last thread. Other signals are ignored because
  /// they may target a mount that still has to commit. The command line omits "skerry" so that
  /// killing by name spares the watchdog.
  private static final String SCRIPT =
      "trap '' HUP INT TERM; trap 'echo 1; exit' USR1; exec 2>&-; read -r line; echo 1";

  private static final List<String> COMMAND =
      List.of(
          "/usr/bin/setsid",
          "/usr/bin/setpriv",
          "--pdeathsig",
          "USR1",
          "/bin/sh",
          "-c",
          SCRIPT,
          "fuse-watchdog");

  private Watchdog() {}

  /// Returns once the watchdog is running or its failure has been logged.
  ///
  /// @return aborts the connection and ends the watchdog
  static Runnable start(MountPoint mountPoint, Consumer<String> log) {
    CompletableFuture<Boolean> startup = new CompletableFuture<>();
    CompletableFuture<Boolean> stop = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("fuse-watchdog")
        .daemon()
        .start(() -> {
          String reason = runShell(mountPoint, startup, stop);
          if (!stop.isDone()) {
            log.accept(
                "watchdog unavailable; if this process is killed, applications may hang until a"
                    + " forced unmount: "
                    + reason);
          }
          startup.complete(true);
        });
    startup.completeOnTimeout(false, START_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    return () -> stop.complete(true);
  }

  /// Starts the shell and blocks until it exits.
  ///
  /// @return the reason why the watchdog is not running
  private static String runShell(
      MountPoint mountPoint, CompletableFuture<Boolean> startup, CompletableFuture<Boolean> stop) {
    try {
      Process shell;
      try (ConnectionAborter aborter = mountPoint.openAborter()) {
        shell = new ProcessBuilder(COMMAND).redirectOutput(aborter.file().toFile()).start();
      }
      String stderr = new String(shell.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!stderr.isEmpty()) {
        shell.destroyForcibly().waitFor();
        return stderr.strip();
      }
      var _ = stop.thenRun(() -> closeInput(shell));
      startup.complete(true);
      return "exited with status " + shell.waitFor();
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      throw new IllegalStateException("watchdog thread was unexpectedly interrupted", e);
    }
  }

  private static void closeInput(Process shell) {
    try {
      shell.getOutputStream().close();
    } catch (IOException e) {
      shell.destroyForcibly();
    }
  }
}
