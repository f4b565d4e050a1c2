package io.skerry.client.internal.follow;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Diagnostics;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.internal.admin.Diagnoser;
import io.skerry.client.internal.location.KnownLocations;
import io.skerry.client.internal.rpc.RouteGuard;
import io.skerry.client.stats.ContentCacheStatistics;
import io.skerry.client.stats.MetadataCacheStatistics;
import io.skerry.client.stats.TransferStatistics;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Function;

/// A user's client. It has a connection to the user's home cluster, and one to each partner to
/// which a namespace has moved (ADR 0053).
public final class FollowingClient implements Skerry {
  private static final Instant NEVER = Instant.parse("9999-01-01T00:00:00Z");

  private final boolean device;
  private final SiteTracker tracker;
  private final FileSystem files;
  private final ClusterAdmin cluster;

  /// @param home connects to the configured cluster
  public FollowingClient(ClientConfig config, Function<RouteGuard, SiteConnection> home) {
    device = config.login().isEmpty();
    tracker = new SiteTracker(config);
    tracker.start(home);
    files = RoutingProxy.of(FileSystem.class, tracker, Skerry::files);
    cluster = RoutingProxy.of(ClusterAdmin.class, tracker, Skerry::cluster);
  }

  private SiteConnection current() {
    return tracker.site(tracker.known().accountCluster()).connection().orElseGet(tracker::home);
  }

  @Override
  public FileSystem files() {
    return files;
  }

  @Override
  public ClusterAdmin cluster() {
    return cluster;
  }

  @Override
  public Diagnostics diagnostics() {
    return new Diagnoser(cluster, files);
  }

  @Override
  public Instant credentialsExpireAt() {
    KnownLocations known = tracker.known();
    // Partners accept a device's key whatever its certificate says, and a lost home renews none.
    boolean homeIsGone =
        !known.accountCluster().equals(known.home())
            && (known.homeSilent()
                || known.routes().values().stream()
                    .noneMatch(it -> it.clusters().contains(known.home())));
    return device && homeIsGone ? NEVER : tracker.home().credentialsExpireAt();
  }

  @Override
  public boolean renewCertificateIfDue() throws IOException {
    return tracker.home().renewCertificateIfDue();
  }

  @Override
  public boolean isWaitingForCluster() {
    return tracker.connections().stream().anyMatch(Skerry::isWaitingForCluster);
  }

  @Override
  public TransferStatistics statistics() {
    return current().statistics();
  }

  @Override
  public MetadataCacheStatistics metadataCache() {
    return current().metadataCache();
  }

  @Override
  public ContentCacheStatistics contentCache() {
    return current().contentCache();
  }

  @Override
  public void close() {
    tracker.close();
  }
}
