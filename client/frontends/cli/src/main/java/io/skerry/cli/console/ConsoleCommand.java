package io.skerry.cli.console;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Outage;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.config.ClientConfig;
import io.skerry.console.Console;
import io.skerry.console.SharedConsole;
import io.skerry.daemon.config.ConsoleConfig;
import io.skerry.daemon.config.GatewayConfig;
import io.skerry.json.Json;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.transport.net.HostPort;
import io.skerry.web.GatewayListener;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Serves the web console until the process is stopped.
@Command(
    name = "console",
    header = "Serve the web console, for yourself or for all users.",
    description = {
      "The console acts with your identity, as other commands do. It prints a code, or without a"
          + " terminal a link, that signs in one browser and expires after 10 minutes; press Enter"
          + " for another.",
      "With --shared, it serves all users at one URL, each with their own identity. Run it as a"
          + " gateway (see skerry token create) or as an administrator, which creates a gateway"
          + " identity in DIR. A standalone server already includes a shared console."
    },
    subcommands = ConsoleLink.class,
    footer = {
      "  skerry console",
      "  skerry --as admin console",
      "  skerry console --link-file ~/console-link &",
      "  skerry --as admin console --shared --listen 0.0.0.0:9440"
    })
public final class ConsoleCommand extends Subcommand {
  private static final String DEFAULT_ADDRESS = "127.0.0.1:9480";
  private static final String DEFAULT_SHARED_ADDRESS = "127.0.0.1:9440";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private record Result(String url) {}

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "Address to listen on (default: 127.0.0.1:9480, or a free port if that is in use; with"
              + " --shared, 127.0.0.1:9440).")
  private Optional<String> listen = Optional.empty();

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "PEM certificate chain for the host names that browsers use (default: a self-signed"
              + " one).")
  private Optional<String> certificateFile = Optional.empty();

  @Option(names = "--tls-key", paramLabel = "FILE", description = "PEM key of that certificate.")
  private Optional<String> keyFile = Optional.empty();

  @Option(
      names = "--no-loopback-tls",
      description = "Serve plain HTTP on loopback. Only for a machine without other users.")
  private boolean plainLoopback;

  @Option(
      names = "--link-file",
      paramLabel = "FILE",
      description = "Keep a valid login link in this private file instead of printing one.")
  private Optional<String> linkFile = Optional.empty();

  @Option(names = "--shared", description = "Serve all users.")
  private boolean shared;

  @Option(
      names = "--public-url",
      paramLabel = "URL",
      description = "With --shared: the URL that people use, such as a reverse proxy's.")
  private Optional<String> publicUrl = Optional.empty();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "With --shared: directory for a generated identity and certificate (default:"
              + " ~/.local/state/skerry/console/CLUSTER).")
  private Optional<String> directory = Optional.empty();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (shared ? linkFile.isPresent() : publicUrl.or(() -> directory).isPresent()) {
      throw CommandException.usage(
          shared
              ? "--link-file cannot be used with --shared"
              : "--public-url and --dir need --shared");
    }
    if (shared) {
      serveAllUsers();
      return ExitCode.DONE;
    }
    GatewayListener listener =
        GatewayListener.of(
            config(DEFAULT_ADDRESS),
            context().stateDirectory().resolve("console"),
            Optional.empty(),
            List.of());
    Optional<Path> file = linkFile.map(context()::localFile);
    Connections connections = new Connections(context());
    ClientConfig config = connections.configForConsole();
    try (CancelOnSignal signal = new CancelOnSignal();
        Skerry skerry = connections.connect(config);
        IdentityRenewer _ = IdentityRenewer.start(config, terminal()::note);
        Console console = start(skerry, config, listener.address())) {
      listener.browserAdvice().filter(_ -> !json).ifPresent(terminal()::note);
      if (file.isPresent()) {
        keepLinkIn(file.get(), console, signal);
      } else {
        printLinks(console, signal);
      }
    }
    return ExitCode.DONE;
  }

  private void serveAllUsers() throws IOException {
    ConsoleConfig config = config(DEFAULT_SHARED_ADDRESS);
    ClientConfig caller = new Connections(context()).configFor(List.of());
    Path dir =
        directory
            .map(context()::normalizedPath)
            .orElseGet(
                () -> context().stateDirectory().resolve("console").resolve(caller.cluster()));
    ClientConfig identity = GatewayIdentity.obtain(caller, dir);
    GatewayListener listener = GatewayListener.of(config, dir, Optional.empty(), List.of());
    try (CancelOnSignal signal = new CancelOnSignal();
        SharedConsole console = new SharedConsole(identity, listener)) {
      boolean announced = false;
      while (!signal.await(announced ? POLL_INTERVAL : Duration.ZERO)) {
        if (!announced && console.awaitReady(POLL_INTERVAL)) {
          announced = true;
          listener.browserAdvice().ifPresent(terminal()::note);
          print(console.url());
        }
      }
    }
  }

  private ConsoleConfig config(String defaultAddress) {
    try {
      var tls =
          new GatewayConfig.Tls(
              certificateFile.map(context()::localFile),
              keyFile.map(context()::localFile),
              !plainLoopback);
      return new ConsoleConfig(true, HostPort.parse(listen.orElse(defaultAddress)), tls, publicUrl);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private Console start(Skerry skerry, ClientConfig config, ListenAddress address)
      throws IOException {
    boolean dev = new Connections(context()).local(List.of()).isPresent();
    Function<QuorumReport, Optional<Outage>> diagnosis =
        report -> Outage.of(report, context().command(), dev);
    try {
      return new Console(skerry, config, address, diagnosis);
    } catch (IOException e) {
      if (listen.isPresent() || !(e.getCause() instanceof BindException)) {
        throw e;
      }
      return new Console(skerry, config, address.withFreePort(), diagnosis);
    }
  }

  private void printLinks(Console console, CancelOnSignal signal) {
    SignInOutput.print(terminal(), console.newLoginUrl().toString(), json);
    if (!json && terminal().isInteractive()) {
      terminal().note("Press Enter for a new code, or Ctrl-C to stop the console.");
    }
    while (!signal.await(POLL_INTERVAL)) {
      if (terminal().isInteractive() && EnterKey.wasPressed()) {
        SignInOutput.print(terminal(), console.newLoginUrl().toString(), json);
      }
    }
  }

  private void keepLinkIn(Path file, Console console, CancelOnSignal signal) throws IOException {
    try (LinkFile link = new LinkFile(file, console)) {
      print(console.uri());
      while (!signal.await(POLL_INTERVAL)) {
        link.refresh();
      }
    }
  }

  private void print(URI url) {
    printLine(json ? Json.text(new Result(url.toString())) : url.toString());
    terminal().flush();
  }
}
