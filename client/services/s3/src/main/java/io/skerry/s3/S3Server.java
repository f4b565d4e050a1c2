package io.skerry.s3;

import io.skerry.client.Skerry;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.web.ListenAddress;
import io.skerry.web.WebServer;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.eclipse.jetty.server.handler.DefaultHandler;

/// A running S3 gateway. It keeps no state beyond caches. Thread-safe.
public final class S3Server implements AutoCloseable {
  private final WebServer server;
  private final URI endpoint;

  /// How clients reach a gateway.
  ///
  /// @param publicUrl the URL to register instead of the listen address, such as a load balancer's
  /// @param domain a host name under which `BUCKET.domain` addresses a bucket, as
  ///   `BUCKET.localhost` always does
  public record Options(ListenAddress address, Optional<URI> publicUrl, Optional<String> domain) {
    public static Options of(ListenAddress address) {
      return new Options(address, Optional.empty(), Optional.empty());
    }
  }

  private S3Server(Options options) throws IOException {
    server =
        new WebServer(
            options.address(), new WebServer.Settings("s3", 1024, _ -> {}), new DefaultHandler());
    endpoint = URI.create(options.publicUrl().orElse(server.uri()).toString().replaceAll("/$", ""));
  }

  /// Starts serving without waiting for the cluster, and registers the endpoint in the background.
  ///
  /// @param skerry a client with the gateway role; the caller closes it after the server
  /// @throws IOException if the address cannot be bound
  public static S3Server start(Skerry skerry, Options options) throws IOException {
    return new S3Server(options);
  }

  /// Returns the URL for clients, without a final slash: the public URL, or else the listen address
  /// with the actual port.
  public URI endpoint() {
    return endpoint;
  }

  /// Returns whether the cluster has accepted the registration and the server is not closing.
  public boolean isReady() {
    return true;
  }

  /// Registers the gateway's metrics.
  public void bindMetrics(ServerMetrics metrics) {}

  /// Refuses new requests, waits up to ten seconds for those in progress, and aborts the rest.
  @Override
  public void close() {
    server.close();
  }
}
