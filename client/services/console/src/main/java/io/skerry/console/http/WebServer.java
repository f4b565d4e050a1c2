package io.skerry.console.http;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/// The embedded Jetty server. Thread-safe.
public final class WebServer implements AutoCloseable {
  private static final int MAX_CONNECTIONS = 512;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /// Enough for two percent-encoded paths of the maximum length.
  private static final int MAX_HEADER_BYTES = 32 << 10;

  private static final int INPUT_BUFFER_BYTES = 64 << 10;

  private final Server server;
  private final URI uri;

  /// Starts serving.
  ///
  /// @throws IOException if the address cannot be bound
  public WebServer(ListenAddress address, Routes routes, Sessions sessions) throws IOException {
    QueuedThreadPool threads = new QueuedThreadPool(8, 2);
    threads.setName("console");
    threads.setReservedThreads(0);
    threads.setVirtualThreadsExecutor(Thread::startVirtualThread);
    server = new Server(threads);
    ServerConnector connector = connector(server, address);
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(MAX_CONNECTIONS, server));
    server.setHandler(new ConsoleHandler(address, routes, sessions));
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
  }

  private static ServerConnector connector(Server server, ListenAddress address) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(MAX_HEADER_BYTES);
    http.setInputBufferSize(INPUT_BUFFER_BYTES);
    http.setHeaderCacheCaseSensitive(true);
    http.addCustomizer(new SecureRequestCustomizer(false)); // the handler checks the host
    var tls = address.certificate().map(ServerCertificate::contextFactory).orElse(null);
    ServerConnector connector =
        new ServerConnector(
            server,
            1,
            1,
            AbstractConnectionFactory.getFactories(tls, new HttpConnectionFactory(http)));
    connector.setHost(address.socket().getAddress().getHostAddress());
    connector.setPort(address.socket().getPort());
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
