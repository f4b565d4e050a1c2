package io.skerry.cli.mount;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.fuse.linux.MountPoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Daemonizes a mount by running `skerry mount --foreground` in a new session.
final class BackgroundMount {
  private static final Path SETSID = Path.of("/usr/bin/setsid");
  private static final long START_SECONDS = 60;
  private static final long POLL_MILLIS = 20;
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
      throw CommandException.of(dir + ": Not a directory");
    }
    Path parent = log.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    // Keep the log private: it may contain file names of all users of the mount.
    Files.newByteChannel(
            log,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
        .close();
    long logOffset = Files.size(log);
    Process process =
        new ProcessBuilder(command(path, options))
            .directory(context.directory().toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .redirectErrorStream(true)
            .start();
    try {
      awaitMounted(process, logOffset);
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted");
    }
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

  /// Polls the log until it reports the mount or the process exits.
  private void awaitMounted(Process process, long logOffset)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (System.nanoTime() < deadline) {
      boolean exited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      List<String> lines = readLog(logOffset);
      if (lines.stream()
          .anyMatch(line -> line.contains(" mounted ") && line.endsWith(" on " + dir))) {
        return;
      }
      if (exited) {
        throw CommandException.of(
            lines.isEmpty() ? "the mount process exited; see " + log : errorSummary(lines));
      }
    }
    process.destroy();
    throw CommandException.of("mount timed out after " + START_SECONDS + " s; see " + log);
  }

  private List<String> readLog(long logOffset) throws IOException {
    byte[] all = Files.readAllBytes(log);
    int from = (int) Math.min(logOffset, all.length);
    return new String(all, from, all.length - from, StandardCharsets.UTF_8)
        .lines()
        .filter(line -> !line.isBlank())
        .toList();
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
