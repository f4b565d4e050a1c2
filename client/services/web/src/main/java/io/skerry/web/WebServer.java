package io.skerry.web;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The embedded Jetty server. It handles each request on a virtual thread, and uses a renewed
/// certificate within a minute of the change to its files. Thread-safe.
public final class WebServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CERTIFICATE_CHECK_INTERVAL = Duration.ofMinutes(1);

  /// Enough for two percent-encoded paths of the maximum length.
  private static final int MAX_HEADER_BYTES = 32 << 10;

  private static final int INPUT_BUFFER_BYTES = 64 << 10;

  private final Server server;
  private final URI uri;

  /// What differs between servers.
  ///
  /// @param name the prefix of thread names
  /// @param maxConnections further connections wait in the kernel's queue
  /// @param http changes the default configuration
  public record Settings(String name, int maxConnections, Consumer<HttpConfiguration> http) {}

  /// Starts serving.
  ///
  /// @throws IOException if the address cannot be bound
  public WebServer(ListenAddress address, Settings settings, Handler handler) throws IOException {
    QueuedThreadPool threads = new QueuedThreadPool(8, 2);
    threads.setName(settings.name());
    threads.setReservedThreads(0);
    threads.setVirtualThreadsExecutor(Thread::startVirtualThread);
    server = new Server(threads);
    var tls = address.certificate().map(ServerCertificate::contextFactory);
    ServerConnector connector = connector(server, address, settings, tls.orElse(null));
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(settings.maxConnections(), server));
    server.setHandler(tls.isPresent() ? new PlainHttpRefusal(handler) : handler);
    try {
      server.start();
      uri =
          new URI(
              address.scheme(), null, address.host(), connector.getLocalPort(), "/", null, null);
    } catch (Exception e) {
      LifeCycle.stop(server);
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new IOException(
          "cannot listen on %s port %d: %s"
              .formatted(connector.getHost(), connector.getPort(), cause.getMessage()),
          cause);
    }
    tls.ifPresent(it -> scheduleRenewal(it, address.certificate().orElseThrow()));
  }

  private void scheduleRenewal(SslContextFactory tls, ServerCertificate current) {
    server
        .getScheduler()
        .schedule(() -> scheduleRenewal(tls, renew(tls, current)), CERTIFICATE_CHECK_INTERVAL);
  }

  /// Returns the certificate that is in use afterwards.
  private static ServerCertificate renew(SslContextFactory tls, ServerCertificate current) {
    try {
      Optional<ServerCertificate> renewed = current.renewed();
      if (renewed.isPresent()) {
        tls.reload(it -> it.setKeyStore(renewed.get().keyStore()));
        LOG.info("loaded the renewed TLS certificate");
      }
      return renewed.orElse(current);
    } catch (Exception e) {
      LOG.warn("cannot reload the TLS certificate: {}", e.getMessage());
      return current;
    }
  }

  private static ServerConnector connector(
      Server server,
      ListenAddress address,
      Settings settings,
      SslContextFactory.@Nullable Server tls) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(MAX_HEADER_BYTES);
    http.setInputBufferSize(INPUT_BUFFER_BYTES);
    http.setHeaderCacheCaseSensitive(true);
    http.addCustomizer(new SecureRequestCustomizer(false)); // the handler checks the host
    settings.http().accept(http);
    HttpConnectionFactory plain = new HttpConnectionFactory(http);
    ServerConnector connector =
        tls == null
            ? new ServerConnector(server, 1, 1, plain)
            : new ServerConnector(
                server,
                1,
                1,
                new DetectorConnectionFactory(new SslConnectionFactory(tls, plain.getProtocol())),
                plain);
    connector.setHost(address.socket().getAddress().getHostAddress());
    connector.setPort(address.socket().getPort());
    connector.setAcceptQueueSize(settings.maxConnections());
    connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    return connector;
  }

  /// Returns the root URL, with the actual port.
  public URI uri() {
    return uri;
  }

  @Override
  public void close() {
    boolean interrupted = Thread.interrupted(); // Jetty would abandon the shutdown
    LifeCycle.stop(server);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
