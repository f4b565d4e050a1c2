package io.skerry.cli.s3;

import io.skerry.cli.config.Connections;
import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.config.ClientConfig;
import io.skerry.daemon.config.GatewayConfig;
import io.skerry.daemon.config.S3Config;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.s3.service.S3Listener;
import io.skerry.s3.service.S3Service;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs an S3 gateway until the process is stopped.
@Command(
    name = "serve",
    header = "Run an S3 gateway in the foreground.",
    description = {
      "Run it as a gateway (see skerry token create) or as an administrator, which creates a"
          + " gateway identity in DIR. It keeps no other state, so any number of gateways can serve"
          + " the same clients. A standalone server already includes one.",
      "Logs to standard output. The distribution has a unit for this command,"
          + " systemd/skerry-s3.service."
    },
    footer = {
      "  skerry --as admin s3 serve",
      "  skerry s3 serve --listen 0.0.0.0:9430 --public-url https://s3.example.org:9430 \\",
      "                  --tls-cert cert.pem --tls-key key.pem --status-listen 127.0.0.1:9432"
    })
final class S3Serve extends Subcommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /// Longer than the gateway waits for requests in progress.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  /// @param certificate the self-signed certificate that clients must trust
  private record Result(String endpoint, Optional<Path> certificate) {}

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Address to listen on (default: 127.0.0.1:9430).")
  private String listen = "127.0.0.1:9430";

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "PEM certificate chain for the names that clients use; reloaded when it changes (default:"
              + " a self-signed one in DIR).")
  private Optional<String> certificateFile = Optional.empty();

  @Option(names = "--tls-key", paramLabel = "FILE", description = "PEM key of that certificate.")
  private Optional<String> keyFile = Optional.empty();

  @Option(
      names = "--no-loopback-tls",
      description = "Serve plain HTTP on loopback. Only for a machine without other users.")
  private boolean plainLoopback;

  @Option(
      names = "--public-url",
      paramLabel = "URL",
      description = "URL that clients use, such as a load balancer's; s3 key create prints it.")
  private Optional<String> publicUrl = Optional.empty();

  @Option(
      names = "--domain",
      paramLabel = "NAME",
      description = "Also address buckets as BUCKET.NAME (virtual-host style).")
  private Optional<String> domain = Optional.empty();

  @Option(
      names = "--status-listen",
      paramLabel = "HOST:PORT",
      description = "Serve /metrics, /health, /livez and /readyz there, without authentication.")
  private Optional<String> statusListen = Optional.empty();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory for a generated identity and certificate (default:"
              + " ~/.local/state/skerry/s3/CLUSTER).")
  private Optional<String> directory = Optional.empty();

  @Option(names = "--json", description = "Print the endpoint as a JSON object when ready.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    S3Config config = config();
    ClientConfig caller = new Connections(context()).configFor(List.of());
    Path dir =
        directory
            .map(context()::normalizedPath)
            .orElseGet(() -> context().stateDirectory().resolve("s3").resolve(caller.cluster()));
    S3Listener listener = S3Listener.of(config, dir, Optional.empty());
    ClientConfig identity = GatewayIdentity.obtain(caller, dir);
    try (CancelOnSignal signal = new CancelOnSignal(STOP_TIMEOUT);
        S3Service service = new S3Service(identity, listener, config.statusListen())) {
      boolean announced = false;
      while (!signal.await(announced ? POLL_INTERVAL : Duration.ZERO)) {
        if (!announced && service.awaitReady(POLL_INTERVAL)) {
          announced = true;
          announce(new Result(service.endpoint().toString(), listener.selfSigned()));
        }
      }
    }
    return ExitCode.DONE;
  }

  private S3Config config() {
    try {
      return new S3Config(
          true,
          HostPort.parse(listen),
          new GatewayConfig.Tls(
              certificateFile.map(context()::localFile),
              keyFile.map(context()::localFile),
              !plainLoopback),
          publicUrl,
          domain,
          statusListen.map(HostPort::parse));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  private void announce(Result result) {
    if (json) {
      terminal().json(result);
      terminal().flush();
    } else {
      terminal().note("S3 endpoint: " + result.endpoint());
      result.certificate().ifPresent(it -> terminal().note("Clients must trust " + it));
      terminal()
          .note("Each user gets an AWS profile with: " + context().command() + " s3 key create");
    }
  }
}
