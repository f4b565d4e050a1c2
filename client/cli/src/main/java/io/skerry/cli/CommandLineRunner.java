package io.skerry.cli;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// Parses and runs one command line and returns its exit code. Reports any failure as a single line
/// on standard error.
public final class CommandLineRunner {
  private static final int WIDTH = 100;

  private final CommandContext shell;

  public CommandLineRunner(CommandContext shell) {
    this.shell = shell;
  }

  public int run(String... arguments) {
    CommandTable table = new CommandTable(shell);
    CommandLine line = table.commandLine(arguments);
    line.setOut(new PrintWriter(shell.terminal().out(), true, StandardCharsets.UTF_8));
    line.setUsageHelpWidth(WIDTH);
    line.setExpandAtFiles(false); // file names may start with @
    line.setPosixClusteredShortOptionsAllowed(true);
    line.setAllowOptionsAsOptionParameters(false);
    line.setParameterExceptionHandler((failure, words) -> misused(failure));
    line.setExecutionExceptionHandler((failure, command, result) -> failed(failure));
    try {
      int exitCode = line.execute(arguments);
      return exitCode == ExitCode.DONE && shell.terminal().broken() ? ExitCode.FAILED : exitCode;
    } catch (CommandLine.PicocliException e) {
      return failed(e);
    }
  }

  private int misused(ParameterException failure) {
    if (failure.getCause() instanceof CommandException known) {
      return failed(known);
    }
    CommandLine command = failure.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String what = Optional.ofNullable(failure.getMessage()).orElse("invalid arguments");
    if (failure instanceof CommandLine.UnmatchedArgumentException && command.getParent() == null) {
      what = "unknown command: " + String.join(" ", command.getUnmatchedArguments());
    }
    String oneLine = what.replaceAll("\\s*\\n\\s*", " ");
    String where = name.equals("skerry") ? "" : name.substring("skerry ".length()) + ": ";
    shell.terminal().error(where + oneLine + " (see: " + name + " --help)");
    return ExitCode.USAGE;
  }

  private int failed(Throwable failure) {
    shell.terminal().error(FailureReason.line(failure));
    if (shell.variable("SKERRY_TRACE").isPresent()) {
      failure.printStackTrace(shell.terminal().out());
    }
    return FailureReason.exitCode(failure);
  }
}
