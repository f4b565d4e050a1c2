package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.console.http.ConsoleHandler;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.ShellCommand;
import io.skerry.web.GatewayListener;
import io.skerry.web.Registration;
import io.skerry.web.WebServer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A web console for all users, in which each browser acts with its own session (ADR 0051). It
/// keeps only caches, so a restart signs nobody out. Thread-safe.
public final class SharedConsole implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedConsole.class);

  /// A browser opens up to six.
  private static final int MAX_CONNECTIONS = 4096;

  /// Newest first, which is the order in which they run.
  private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();

  private final CompletableFuture<Description> description = new CompletableFuture<>();
  private final Registration registration;
  private final URI url;

  /// What the browser needs to know before it has a session.
  ///
  /// @param loginCommand connects a device
  record Description(boolean shared, String url, String loginCommand) {}

  /// Starts serving without waiting for the cluster, and registers the URL in the background.
  ///
  /// @param identity must have the gateway role
  /// @throws IOException if the address cannot be bound
  public SharedConsole(ClientConfig identity, GatewayListener listener) throws IOException {
    try {
      Skerry skerry = Skerry.connect(identity.withoutCaches());
      closers.push(skerry::close);
      closers.push(IdentityRenewer.start(identity, LOG::warn)::close);
      ConsoleGateway gateway = skerry.files().extension(ConsoleGateway.class);
      DeviceRoutes devices = new DeviceRoutes();
      SharedSessions sessions = new SharedSessions(gateway, devices);
      closers.push(sessions::close);
      LinkVisits visits = new LinkVisits(gateway, sessions);
      closers.push(visits::close);
      Routes anonymous = new Routes();
      anonymous.get("/api/console", _ -> description.join());
      devices.registerAnonymous(anonymous);
      new ProviderRoutes(gateway, () -> description.join().url()).register(anonymous);
      var settings = new WebServer.Settings("console", MAX_CONNECTIONS, _ -> {});
      WebServer server =
          new WebServer(
              listener.address(), settings, new ConsoleHandler(listener, anonymous, visits));
      closers.push(server::close);
      url = listener.url(server);
      description.complete(new Description(true, url.toString(), loginCommand(listener, url)));
      registration = new Registration(url, gateway::register);
      closers.push(registration::close);
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
    LOG.atInfo().addKeyValue("url", url).log("serving the console");
  }

  private static String loginCommand(GatewayListener listener, URI url) {
    return ShellCommand.of(
            "skerry login %s %s",
            url,
            listener.selfSigned().flatMap(_ -> listener.address().certificate()).stream()
                .map(it -> ShellCommand.of("--fingerprint %s", it.fingerprint()))
                .toList())
        .toString();
  }

  /// Returns the URL for browsers, without a final slash.
  public URI url() {
    return url;
  }

  /// Returns whether the cluster accepts the console within `timeout`.
  public boolean awaitReady(Duration timeout) {
    return registration.await(timeout);
  }

  /// Aborts the transfers in progress.
  @Override
  public void close() {
    for (Runnable next = closers.poll(); next != null; next = closers.poll()) {
      next.run();
    }
  }
}
