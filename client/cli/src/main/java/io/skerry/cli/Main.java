package io.skerry.cli;

import io.skerry.cli.shell.CommandContext;

/// Entry point of the `skerry` command.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    CommandContext context = CommandContext.ofProcess();
    int exitCode = new CommandLineRunner(context).run(arguments);
    context.terminal().flush();
    if (Boolean.getBoolean("skerry.training")) {
      // The JVM writes the AOT cache only on a normal exit.
      System.exit(exitCode);
    }
    // Output is flushed, so skip the libraries' shutdown hooks, which take about 100 ms.
    Runtime.getRuntime().halt(exitCode);
  }
}
