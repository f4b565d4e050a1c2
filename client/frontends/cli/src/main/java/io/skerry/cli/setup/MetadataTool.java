package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.localcluster.ServerRole;
import java.io.IOException;
import java.util.List;

/// Runs an offline command of the metadata server in a subprocess.
final class MetadataTool {
  private static final String ERROR_PREFIX = "skerry metadata: ";
  private static final String LOG_PREFIX = "{\"timestamp\":";

  private MetadataTool() {}

  /// Runs the command and forwards its output, omitting log records.
  ///
  /// @throws CommandException if the command fails
  static void run(CommandContext context, List<String> arguments) throws IOException {
    List<String> command = ServerJvm.command(context, ServerRole.METADATA, arguments);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String reason = arguments.getFirst() + " failed";
    try (var lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(ERROR_PREFIX)) {
          reason = line.substring(ERROR_PREFIX.length());
        } else if (!line.startsWith(LOG_PREFIX)) {
          context.terminal().line(line);
        }
      }
      if (process.waitFor() != 0) {
        throw CommandException.of(reason);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted");
    } finally {
      process.destroy();
    }
  }
}
