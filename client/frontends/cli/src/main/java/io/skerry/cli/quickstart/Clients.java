package io.skerry.cli.quickstart;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs commands as users of the local cluster. Each command opens its own connections and shares
/// no cache with the others.
record Clients(CommandContext context, Path dir, QuickstartCommand.Runner runner) {
  /// The outcome of a command.
  ///
  /// @param error the first line of standard error
  record Result(int exitCode, String output, String error) {
    /// Returns the last line of output of a command that must succeed.
    String orFail() {
      List<String> lines = linesOrFail();
      return lines.isEmpty() ? "" : lines.getLast();
    }

    /// Returns the output of a command that must succeed.
    List<String> linesOrFail() {
      if (exitCode != ExitCode.DONE) {
        throw CommandException.of(error.isEmpty() ? "a command failed without a message" : error);
      }
      return output.lines().toList();
    }
  }

  Result run(String identity, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal captured = new Terminal(out, err, false);
    // The user's own variables could select another cluster.
    Map<String, String> environment = new HashMap<>(context.environment());
    environment.keySet().removeIf(name -> name.startsWith("SKERRY_"));
    environment.putAll(Map.of("SKERRY_DIR", dir.toString(), "SKERRY_AS", identity));
    int exitCode =
        runner.run(
            new CommandContext(
                new GlobalOptions(),
                captured,
                environment,
                context.directory(),
                context.home(),
                context.distribution()),
            arguments);
    captured.flush();
    String error = err.toString(StandardCharsets.UTF_8).lines().findFirst().orElse("");
    return new Result(
        exitCode, out.toString(StandardCharsets.UTF_8), error.replaceFirst("^skerry: ", ""));
  }
}
