package io.skerry.cli;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Terminal;
import io.skerry.cli.shell.WindowsProcess;
import io.skerry.proto.types.OperatingSystem;
import java.nio.charset.StandardCharsets;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Entry point of the `skerry` command.
public final class Main {
  private static final String HEAP_SPACE = "Java heap space";

  /// Logs a stack trace for each host name that does not resolve, which commands report in one
  /// line. The field keeps the logger, and thus its level, from being collected.
  private static final Logger CHANNEL_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  private Main() {}

  public static void main(String[] arguments) {
    // Netty needs this only to name channels, and warns if the machine has no network interface.
    System.setProperty("io.netty.machineId", "02:00:00:00:00:00");
    CHANNEL_LOG.setLevel(Level.SEVERE);
    CommandContext context = CommandContext.ofProcess();
    haltOnHeapExhaustion(context.terminal());
    CommandLineRunner runner = new CommandLineRunner(context);
    int exitCode =
        OperatingSystem.current() == OperatingSystem.WINDOWS
            ? runOnWindows(runner, context.terminal(), arguments)
            : runner.run(arguments);
    context.terminal().flush();
    // Output is flushed, so skip the libraries' shutdown hooks, which take about 100 ms.
    Runtime.getRuntime().halt(exitCode);
  }

  private static int runOnWindows(CommandLineRunner runner, Terminal terminal, String[] arguments) {
    Runnable restoreConsole = WindowsProcess.useUtf8();
    try {
      return runner.run(WindowsProcess.arguments(Main.class, arguments));
    } finally {
      terminal.flush();
      restoreConsole.run();
    }
  }

  /// Ends the process if a thread dies for lack of heap, because others may wait for it forever.
  private static void haltOnHeapExhaustion(Terminal terminal) {
    // Allocated in advance: the handler may be unable to.
    byte[] message =
        "skerry: out of memory (for a larger heap, set SKERRY_JAVA_OPTS=-Xmx1g)\n"
            .getBytes(StandardCharsets.UTF_8);
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      if (failure instanceof OutOfMemoryError && HEAP_SPACE.equals(failure.getMessage())) {
        System.err.write(message, 0, message.length);
        Runtime.getRuntime().halt(ExitCode.FAILED);
      }
      terminal.error("internal error in thread " + thread.getName() + ":");
      terminal.stackTrace(failure);
    });
  }
}
