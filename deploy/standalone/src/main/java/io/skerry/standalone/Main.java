package io.skerry.standalone;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.dev.DirectoryOption;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.UsageError;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.LocalNode;
import io.skerry.localcluster.StandaloneDirectory;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The entry point of `skerry server standalone`. Logs go to standard output and messages for the
/// user to standard error. Exit codes: 0 after SIGTERM or SIGINT, 1 on failure, 2 on wrong usage.
@Command(
    name = "skerry server standalone",
    header = "Run a metadata server, a storage node and a worker in one process.",
    description = {
      "The first start initializes DIR and creates the namespace /data with one replica. Host, port"
          + " and site are fixed at the first start. Other machines can join if --host is given.",
      "Set SKERRY_SERVER_HEAP for the heap size (default: by memory) and SKERRY_SERVER_OPTS for"
          + " other JVM options."
    },
    usageHelpWidth = 100,
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry server standalone --dir ~/skerry-data",
      "  skerry server standalone --dir /srv/skerry --host files.example.org"
    })
public final class Main {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory for data, keys and configuration (default: $SKERRY_DIR).")
  private Optional<String> directory = Optional.empty();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Name or IP address that clients and other servers connect to; the server then"
              + " listens on all interfaces (default: 127.0.0.1, this machine only).")
  private Optional<String> host = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Serve on PORT, PORT+1 and PORT+10, with monitoring on loopback ports PORT+2,"
              + " PORT+12 and PORT+22 (default: 9400; 0 selects free ports).")
  private Optional<Integer> port = Optional.empty();

  @Option(names = "--site", paramLabel = "SITE", description = "Site of this machine (default: a).")
  private Optional<String> site = Optional.empty();

  @Option(names = "--demo", description = "Create users alice and bob, and /demo instead of /data.")
  private boolean demo;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  private boolean help;

  private final CommandContext context = CommandContext.ofProcess();
  private volatile Optional<StandaloneServer> server = Optional.empty();

  private Main() {}

  /// Runs the server until it receives a signal or fails.
  public static void main(String[] arguments) throws InterruptedException {
    Main main = new Main();
    try {
      CommandLine parser = new CommandLine(main).setExpandAtFiles(false);
      parser.parseArgs(arguments);
      if (main.help) {
        parser.getUsageMessage().lines().forEach(main.context.terminal()::step);
        return;
      }
      main.start();
      Thread.currentThread().join();
    } catch (CommandLine.ParameterException e) {
      main.exit(ExitCode.USAGE, UsageError.describe(e) + " (see: skerry server standalone --help)");
    } catch (IOException | RuntimeException e) {
      main.exit(FailureReason.exitCode(e), FailureReason.describe(e));
    }
  }

  private void start() throws IOException {
    if (directory.or(() -> context.variable("SKERRY_DIR")).orElse("").isEmpty()) {
      throw CommandException.usage("specify the server's directory with --dir DIR");
    }
    System.setProperty(HeapBudget.SHARES, "3");
    Daemon.prepareProcess();
    LocalCluster cluster = DirectoryOption.clusterToStart(context, directory);
    StandaloneServer opened =
        new StandaloneServer(
            cluster,
            new StandaloneDirectory.Options(host, port, site, demo),
            reason -> exit(ExitCode.FAILED, reason));
    server = Optional.of(opened);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> exit(ExitCode.DONE, ""), "shutdown"));
    opened.start();
    LocalNode node = opened.metadataNode();
    String location =
        " at " + node.address() + (node.isLoopback() ? ", for this machine only" : "");
    String banner =
        """
        Skerry is ready%s.
        Back up %s: no file can be decrypted without it.
        To use it from another terminal:
           export SKERRY_DIR='%s'
           %s ls -l /\
        """
            .formatted(
                cluster.layout().isRemoved(node.name()) ? "" : location,
                cluster.layout().masterKey(),
                cluster.layout().dir(),
                context.command());
    banner.lines().forEach(context.terminal()::note);
  }

  /// The first caller determines the exit code. A disk that hangs does not prevent the exit.
  private synchronized void exit(int code, String reason) {
    boolean stopped = false;
    try {
      stopped =
          Thread.ofPlatform()
              .name("stop")
              .start(() -> server.ifPresent(StandaloneServer::close))
              .join(STOP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (!reason.isEmpty() || !stopped) {
        context.terminal().error(reason.isEmpty() ? "shutdown timed out" : reason);
      }
      Runtime.getRuntime().halt(stopped ? code : ExitCode.FAILED);
    }
  }
}
