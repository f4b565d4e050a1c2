package io.skerry.cli.mount;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.fuse.linux.CurrentProcess;
import io.skerry.fuse.linux.MountPoint;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Daemonizes a mount by running `skerry mount --foreground` in a new session.
///
/// The daemon reports errors or readiness on standard error, and the command confirms on the
/// daemon's standard input. A daemon whose input ends without a confirmation unmounts and exits, so
/// even a killed command leaves nothing mounted.
final class BackgroundMount {
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final long START_SECONDS = 60;
  private static final long STOP_SECONDS = 30;
  private static final int SIGNAL_EXIT_CODES = 128;
  private static final String DAEMON_VARIABLE = "SKERRY_MOUNT_DAEMON";
  private static final String READY = "skerry-mount-ready";
  private static final int LAST_LINES = 2;

  private final CommandContext context;
  private final Path log;
  private final Path dir;

  BackgroundMount(CommandContext context, Path log, Path dir) {
    this.context = context;
    this.log = log;
    this.dir = dir;
  }

  /// Starts the process and waits until the file system is mounted.
  void start(String path, List<String> options) throws IOException {
    if (!new MountPoint(dir).isMounted() && !Files.isDirectory(dir)) {
      throw CommandException.of(
          dir + (Files.exists(dir) ? ": Not a directory" : ": No such file or directory"));
    }
    Path parent = log.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    // Keep the log private: it may contain file names of all users of the mount.
    try (SeekableByteChannel logChannel =
        Files.newByteChannel(
            log,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      ProcessBuilder builder =
          new ProcessBuilder(command(path, options))
              .directory(context.directory().toFile())
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      builder.environment().put(DAEMON_VARIABLE, "1");
      supervise(
          builder.start(),
          new PrintStream(Channels.newOutputStream(logChannel), true, StandardCharsets.UTF_8));
    }
  }

  private void supervise(Process daemon, PrintStream logStream) throws IOException {
    Thread onSignal = new Thread(() -> cancel(daemon), "cancel-mount");
    try {
      Runtime.getRuntime().addShutdownHook(onSignal);
      try {
        awaitReady(daemon, logStream);
      } finally {
        Runtime.getRuntime().removeShutdownHook(onSignal);
      }
      daemon.getOutputStream().write('\n');
      daemon.getOutputStream().close();
    } catch (IOException | RuntimeException e) {
      cancel(daemon);
      if (e instanceof IllegalStateException) {
        throw CommandException.of("interrupted"); // the JVM is shutting down
      }
      throw e;
    }
  }

  /// Stops the daemon, and removes its mount if it died without doing so.
  private synchronized void cancel(Process daemon) {
    try {
      daemon.toHandle().destroy();
      boolean exited =
          daemon.waitFor(STOP_SECONDS, TimeUnit.SECONDS)
              || daemon.destroyForcibly().waitFor(STOP_SECONDS, TimeUnit.SECONDS);
      MountPoint point = new MountPoint(dir);
      if ((!exited || daemon.exitValue() > SIGNAL_EXIT_CODES) && point.isStale()) {
        point.unmount(/* lazily= */ true);
      }
    } catch (IOException e) {
      context.terminal().error("cannot unmount: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns whether this process was started by [#start].
  static boolean isDaemon(CommandContext context) {
    return context.variable(DAEMON_VARIABLE).isPresent();
  }

  /// In the daemon: shuts down if the command ends without confirming the mount.
  static void exitUnlessConfirmed() {
    Thread.ofPlatform()
        .name("mount-confirmation")
        .daemon()
        .start(() -> {
          if (!readConfirmation()) {
            Runtime.getRuntime().exit(ExitCode.FAILED);
          }
        });
  }

  private static boolean readConfirmation() {
    // Closing standard input replaces it with /dev/null.
    try (InputStream in = new FileInputStream(FileDescriptor.in)) {
      return in.read() >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  /// In the daemon: tells the command that the mount is usable, and sends later errors to the log.
  static void reportReady(CommandContext context) throws IOException {
    context.terminal().note(READY);
    context.terminal().flush();
    CurrentProcess.redirectErrorToOutput();
  }

  private List<String> command(String path, List<String> options) {
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(SETSID)) {
      // Detach from the terminal so that Ctrl-C does not reach the process.
      command.add(SETSID.toString());
    }
    command.add(context.distributionOrFail().resolve("bin/skerry").toString());
    command.add("mount");
    command.add("--foreground");
    GlobalOptions globals = context.globals();
    globals.cluster().ifPresent(value -> command.addAll(List.of("--cluster", value)));
    globals.as().ifPresent(value -> command.addAll(List.of("--as", value)));
    globals.site().ifPresent(value -> command.addAll(List.of("--site", value)));
    globals.timeoutSeconds().ifPresent(value -> command.addAll(List.of("--timeout", "" + value)));
    options.forEach(option -> command.addAll(List.of("-o", option)));
    command.addAll(List.of("--", path, dir.toString()));
    return command;
  }

  private void awaitReady(Process daemon, PrintStream logStream) {
    Optional<String> failure =
        CompletableFuture.supplyAsync(
                () -> readStartup(daemon, logStream),
                task -> Thread.ofPlatform().daemon().start(task))
            .completeOnTimeout(
                Optional.of("mount timed out after " + START_SECONDS + " s; see " + log),
                START_SECONDS,
                TimeUnit.SECONDS)
            .join();
    if (failure.isPresent()) {
      throw CommandException.of(failure.get());
    }
  }

  /// Copies the daemon's messages to the log until it is ready, or returns why it failed.
  private Optional<String> readStartup(Process daemon, PrintStream logStream) {
    List<String> lines = new ArrayList<>();
    try (BufferedReader errors = daemon.errorReader(StandardCharsets.UTF_8)) {
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        if (line.equals(READY)) {
          return Optional.empty();
        }
        if (!line.isBlank()) {
          logStream.println(line);
          lines.add(line);
        }
      }
    } catch (IOException e) {
      lines.add(String.valueOf(e.getMessage()));
    }
    return Optional.of(
        lines.isEmpty() ? "the mount process exited; see " + log : errorSummary(lines));
  }

  /// Returns the last log lines. Helper programs print their own error before the final line.
  private static String errorSummary(List<String> lines) {
    List<String> last = lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
    return String.join("; ", last.stream().map(BackgroundMount::stripPrefix).toList());
  }

  private static String stripPrefix(String line) {
    String stripped = line.strip();
    return stripped.startsWith("skerry: ") ? stripped.substring("skerry: ".length()) : stripped;
  }
}
