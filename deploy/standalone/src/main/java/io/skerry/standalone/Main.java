package io.skerry.standalone;

import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.IoFailures;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.Spelling;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.LocalDirectories;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import io.skerry.provision.local.StandaloneDirectory;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// The entry point of `skerry server standalone`. Logs go to standard output and messages for the
/// user to standard error. Exit codes: 0 after SIGTERM or SIGINT, 1 on failure, 2 on wrong usage.
@Command(
    name = "skerry server standalone",
    header = "Run a metadata server, a storage node, a worker and an S3 gateway in one process.",
    description = {
      "The first start initializes DIR and creates the namespace /data with one replica. Host, port"
          + " and site are fixed at the first start. Other machines can join if --host is given.",
      "The S3 gateway listens on loopback port PORT+30 if that is free at the first start."
          + " Change or disable it in DIR/gateway/conf/s3.yaml.",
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
  private static final PrintStream MESSAGES =
      new PrintStream(System.err, true, StandardCharsets.UTF_8);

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

  @Option(
      names = "--no-loopback-tls",
      description =
          "Serve S3 and the console over plain HTTP on loopback. Only for a machine without other"
              + " users.")
  private boolean plainLoopback;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  private boolean help;

  private final ProcessEnvironment environment = ProcessEnvironment.ofProcess();
  private volatile Optional<StandaloneServer> server = Optional.empty();

  Main() {}

  /// Runs the server until it receives a signal or fails.
  public static void main(String[] arguments) throws InterruptedException {
    Main main = new Main();
    try {
      CommandLine parser = main.parser();
      parser.parseArgs(arguments);
      if (main.help) {
        parser.usage(System.out, CommandLine.Help.Ansi.OFF);
        return;
      }
      main.start();
      Thread.currentThread().join();
    } catch (CommandLine.ParameterException e) {
      main.exit(ExitCode.USAGE, describe(e) + " (see: skerry server standalone --help)");
    } catch (IOException | RuntimeException e) {
      main.exit(exitCode(e), describe(e));
    }
  }

  CommandLine parser() {
    return new CommandLine(this).setExpandAtFiles(false);
  }

  StandaloneDirectory.Options options() {
    return new StandaloneDirectory.Options(host, port, site, demo);
  }

  static int exitCode(Exception failure) {
    return failure instanceof ProvisionException e && e.isUsage()
        ? ExitCode.USAGE
        : ExitCode.SOFTWARE;
  }

  static String describe(Throwable failure) {
    return switch (failure) {
      case CommandLine.UnmatchedArgumentException e ->
          e.getMessage()
              + Spelling.suggestion(
                  e.getUnmatched().getFirst().split("=", 2)[0],
                  e.getCommandLine().getCommandSpec().optionsMap().keySet());
      case ConfigurationException e ->
          RefusalCode.CONFIGURATION_INVALID.tag(String.valueOf(e.getMessage()));
      case CommandLine.ParameterException _, ProvisionException _ ->
          String.valueOf(failure.getMessage());
      case FileSystemException e -> RefusalCode.DIRECTORY_UNUSABLE.tag(IoFailures.describe(e));
      case IOException e -> IoFailures.describe(e);
      case UncheckedIOException e -> describe(Objects.requireNonNull(e.getCause()));
      default -> "internal error: " + failure;
    };
  }

  /// Prints one line to standard error, without control characters.
  private static void print(String line) {
    MESSAGES.println(line.replaceAll("\\p{Cc}", " "));
  }

  private void start() throws IOException {
    if (directory.or(() -> environment.variable("SKERRY_DIR")).orElse("").isEmpty()) {
      throw ProvisionException.usage("specify the server's directory with --dir DIR");
    }
    System.setProperty(HeapBudget.SHARES, "3");
    Daemon.prepareProcess();
    LocalLayout layout =
        new LocalDirectories(environment, warning -> print("skerry: warning: " + warning))
            .selectToStart(directory.map(Path::of));
    StandaloneServer opened =
        new StandaloneServer(layout, options(), reason -> exit(ExitCode.SOFTWARE, reason));
    server = Optional.of(opened);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> exit(ExitCode.OK, ""), "shutdown"));
    opened.start(!plainLoopback);
    LocalNode node = opened.metadataNode();
    String location =
        " at " + node.address() + (node.isLoopback() ? ", for this machine only" : "");
    String banner =
        """
        Skerry is ready%s.
        Back up %s: no file can be decrypted without it.
        To use it from another terminal:
           %s
           %s ls -l /\
        """
            .formatted(
                layout.isRemoved(node.name()) ? "" : location,
                layout.masterKey(),
                ShellCommand.export("SKERRY_DIR", layout.dir()),
                environment.variable("SKERRY_COMMAND").orElse("skerry"));
    banner.lines().forEach(Main::print);
    opened.protection().stream()
        .flatMap(it -> it.lines().stream())
        .forEach(line -> print(Character.toUpperCase(line.charAt(0)) + line.substring(1)));
    opened.gatewayStatus().forEach(Main::print);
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
        print("skerry: " + (reason.isEmpty() ? "shutdown timed out" : reason));
      }
      Runtime.getRuntime().halt(stopped ? code : ExitCode.SOFTWARE);
    }
  }
}
