package io.skerry.s3.service;

import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.proto.types.ErrorCode;
import io.skerry.s3.S3Server;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A gateway with its connection to the cluster, certificate renewal and status port. Thread-safe.
public final class S3Service implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(S3Service.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private static final Duration IDENTITY_CHECK_INTERVAL = Duration.ofSeconds(30);

  /// Newest first, which is the order in which they run.
  private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();

  private final Skerry skerry;
  private final S3Server server;
  private volatile boolean refused;

  /// Starts serving without waiting for the cluster.
  ///
  /// @param identity must have the gateway role
  /// @throws IOException if an address cannot be bound
  public S3Service(ClientConfig identity, S3Listener listener, Optional<HostPort> statusListen)
      throws IOException {
    try {
      skerry = Skerry.connect(identity.withoutCaches());
      closers.push(skerry::close);
      closers.push(IdentityRenewer.start(identity, LOG::warn)::close);
      server = S3Server.start(skerry, listener.options());
      closers.push(server::close);
      if (statusListen.isPresent()) {
        ServerMetrics metrics = new ServerMetrics();
        closers.addLast(metrics::close);
        bindMetrics(metrics);
        serveStatus(statusListen.get(), metrics, identity.cluster());
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
    closers.push(Thread.ofVirtual().name("s3-identity").start(this::watchIdentity)::interrupt);
    LOG.atInfo().addKeyValue("endpoint", endpoint()).log("serving S3");
  }

  /// Takes a revoked gateway out of its load balancer. An outage of the cluster does not, because
  /// it affects all gateways alike.
  private void watchIdentity() {
    while (!closers.isEmpty()) {
      try {
        Thread.sleep(IDENTITY_CHECK_INTERVAL);
        var _ = skerry.files().extension(Gateway.class).findBucket(Gateway.NAMESPACE);
        refused = false;
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.UNAUTHENTICATED && !refused) {
          refused = true;
          LOG.error("the cluster refuses this gateway, which needs a new identity: {}", e.reason());
        }
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private boolean isReady() {
    return server.isReady() && !refused;
  }

  private void serveStatus(HostPort listen, ServerMetrics metrics, String cluster)
      throws IOException {
    try {
      StatusPort port = new StatusPort(listen);
      // Probes must see that the gateway is not ready while it drains its requests.
      closers.addLast(port::close);
      var _ =
          port.publish(
              new StatusPort.Pages(
                  () ->
                      Map.of(
                          "status",
                          isReady() ? "ok" : "degraded",
                          "role",
                          "s3",
                          "cluster",
                          cluster),
                  this::unreadyReason,
                  metrics::scrape));
    } catch (StartRefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Registers the metrics of the status port.
  public void bindMetrics(ServerMetrics metrics) {
    server.bindMetrics(metrics);
    metrics.gauge(
        "skerry_s3_ready",
        "1 if the cluster accepts the gateway, otherwise 0.",
        () -> isReady() ? 1 : 0);
    metrics
        .withLabel("certificate", "server")
        .gauge(
            "skerry_certificate_expiry_timestamp_seconds",
            "Unix time at which the gateway's cluster certificate expires.",
            () -> (double) skerry.credentialsExpireAt().getEpochSecond());
  }

  private Optional<String> unreadyReason() {
    return isReady()
        ? Optional.empty()
        : Optional.of("the cluster does not accept this gateway, or it is stopping");
  }

  /// Returns the URL for clients.
  public URI endpoint() {
    return server.endpoint();
  }

  /// Returns whether the cluster accepts the gateway within `timeout`.
  public boolean awaitReady(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!isReady()
        && !Thread.currentThread().isInterrupted()
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return isReady();
  }

  /// Waits up to ten seconds for the requests in progress.
  @Override
  public void close() {
    for (Runnable next = closers.poll(); next != null; next = closers.poll()) {
      next.run();
    }
  }
}
