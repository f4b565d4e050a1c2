package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.localcluster.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the metadata server's `init` in a subprocess to generate keys and write server directories.
public final class InitRun {
  private static final Pattern CLUSTER = Pattern.compile("\"cluster\"\\s*:\\s*\"([^\"]+)\"");
  private static final Pattern PREFIX = Pattern.compile("^skerry( [a-z]+)?: ");

  private InitRun() {}

  /// Runs `init` on a spec file and returns the cluster name.
  public static String run(CommandContext context, Path spec, int timeoutSeconds)
      throws IOException {
    List<String> command =
        ServerJvm.command(context, ServerRole.METADATA, List.of("init", "--spec", spec.toString()));
    Path outputFile = Files.createTempFile("skerry-init", ".log");
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(outputFile.toFile())
              .start();
      if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw CommandException.of("init timed out after " + timeoutSeconds + " s");
      }
      String text = Files.readString(outputFile);
      Matcher matcher = CLUSTER.matcher(text);
      if (process.exitValue() != 0 || !matcher.find()) {
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        String last = lines.isEmpty() ? "no error output" : lines.getLast();
        throw CommandException.of("init failed: " + PREFIX.matcher(last).replaceFirst(""));
      }
      return matcher.group(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted");
    } finally {
      Files.deleteIfExists(outputFile);
    }
  }
}
