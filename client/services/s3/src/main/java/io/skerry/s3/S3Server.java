package io.skerry.s3;

import io.skerry.client.Skerry;
import io.skerry.client.s3.Gateway;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.s3.api.Buckets;
import io.skerry.s3.api.Operations;
import io.skerry.s3.api.WebIdentity;
import io.skerry.s3.auth.KeyCache;
import io.skerry.web.ListenAddress;
import io.skerry.web.Registration;
import io.skerry.web.WebServer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running S3 gateway. It keeps no state beyond caches. Thread-safe.
public final class S3Server implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(S3Server.class);
  private static final int MAX_CONNECTIONS = 1024;
  private static final int MAX_RESPONSE_HEADER_BYTES = 64 << 10;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

  private final RequestMetrics requests = new RequestMetrics();
  private final KeyCache keys;
  private final GracefulHandler handler;
  private final WebServer server;
  private final URI endpoint;
  private final Registration registration;

  /// How clients reach a gateway.
  ///
  /// @param publicUrl the URL to register instead of the listen address, such as a load balancer's
  /// @param domain a host name under which `BUCKET.domain` addresses a bucket, as
  ///   `BUCKET.localhost` always does
  /// @param certificate the PEM certificate that the cluster gives to clients; may be empty
  public record Options(
      ListenAddress address,
      Optional<URI> publicUrl,
      Optional<String> domain,
      String certificate) {}

  private S3Server(Gateway gateway, Options options) throws IOException {
    keys = new KeyCache(gateway);
    Buckets buckets = new Buckets(gateway, BucketNames::isValid, BucketNames.RULE);
    Operations operations = new Operations(keys, buckets, new WebIdentity(gateway));
    handler = new GracefulHandler(new S3Handler(operations, options.domain(), requests));
    server =
        new WebServer(
            options.address(),
            new WebServer.Settings("s3", MAX_CONNECTIONS, S3Server::configure),
            handler);
    endpoint = URI.create(options.publicUrl().orElse(server.uri()).toString().replaceAll("/$", ""));
    registration = new Registration(endpoint, url -> gateway.register(url, options.certificate()));
  }

  private static void configure(HttpConfiguration http) {
    http.setUriCompliance(UriCompliance.UNSAFE); // keys come from the raw path
    http.setMaxResponseHeaderSize(MAX_RESPONSE_HEADER_BYTES);
  }

  /// Starts serving without waiting for the cluster, and registers the endpoint in the background.
  ///
  /// @param skerry a client with the gateway role; the caller closes it after the server
  /// @throws IOException if the address cannot be bound
  public static S3Server start(Skerry skerry, Options options) throws IOException {
    return new S3Server(skerry.files().extension(Gateway.class), options);
  }

  /// Returns the URL for clients, without a final slash: the public URL, or else the listen address
  /// with the actual port.
  public URI endpoint() {
    return endpoint;
  }

  /// Returns whether the cluster has accepted the registration and the server is not closing.
  public boolean isReady() {
    return registration.await(Duration.ZERO) && !handler.isShutdown();
  }

  /// Registers the gateway's metrics.
  public void bindMetrics(ServerMetrics metrics) {
    requests.bind(metrics);
    metrics.gauge(
        "skerry_s3_active_requests",
        "S3 requests in progress.",
        () -> (double) handler.getCurrentRequestCount());
    metrics.gauge(
        "skerry_s3_active_keys",
        "Access keys for which the gateway holds a client.",
        () -> (double) keys.size());
  }

  /// Refuses new requests, waits up to ten seconds for those in progress, and aborts the rest.
  @Override
  public void close() {
    var drained = handler.shutdown();
    registration.close();
    try {
      drained.get(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("aborting {} S3 requests", handler.getCurrentRequestCount());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.close();
    keys.close();
  }
}
