package io.skerry.fuse.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A sleeping shell that aborts a mount's connection when this process dies (ADR 0140). The kernel
/// does that by itself only when the last thread has ended, and one that makes it drop a page may
/// wait, past every signal, for a request that nobody answers any more.
final class Watchdog {
  private static final long START_SECONDS = 10;

  /// Its output is the switch. USR1 comes when the thread that has started it dies; its input ends
  /// only with the last one. Other signals may be meant for a mount that still has to commit. It
  /// does not bear the name of the program, by which people look for what to kill.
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

  /// Returns when it watches, or when the log has been told why not.
  static void start(MountPoint point, Consumer<String> log) {
    CompletableFuture<Boolean> tried = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("fuse-watchdog")
        .daemon()
        .start(
            () -> {
              log.accept(
                  "if this process is killed, programs may hang until the mount is taken away by"
                      + " force: no watchdog: "
                      + watch(point, tried));
              tried.complete(true);
            });
    tried.completeOnTimeout(false, START_SECONDS, TimeUnit.SECONDS).join();
  }

  /// Keeps this thread for as long as the shell lives.
  ///
  /// @return why there is none
  private static String watch(MountPoint point, CompletableFuture<Boolean> watching) {
    try {
      Process shell;
      try (ConnectionAborter abort = point.abortSwitch()) {
        shell = new ProcessBuilder(COMMAND).redirectOutput(abort.file().toFile()).start();
      }
      String said = new String(shell.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!said.isEmpty()) {
        shell.destroyForcibly().waitFor();
        return said.strip();
      }
      watching.complete(true);
      return "it has ended with " + shell.waitFor();
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody knows this thread", e);
    }
  }
}
