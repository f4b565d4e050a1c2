package io.skerry.client;

import static io.skerry.proto.annotation.Route.CLUSTER;
import static io.skerry.proto.annotation.Route.LOCAL;
import static io.skerry.proto.annotation.Route.PART;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Diagnostics;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.stats.ContentCacheStatistics;
import io.skerry.client.stats.MetadataCacheStatistics;
import io.skerry.client.stats.TransferStatistics;
import io.skerry.proto.annotation.Routed;
import java.io.IOException;
import java.time.Instant;
import java.util.ServiceLoader;

/// A client of one cluster, and the entry point of this library. Thread-safe. All objects obtained
/// from it share its connections and sessions. After [#close], operations on files that are still
/// open fail.
///
/// A client that has identity files renews its certificate weekly, until it is revoked.
///
/// A user's client follows a mirrored namespace to its new primary after a switchover or failover.
/// Files and feeds that were open at the former primary fail with MOVED.
public interface Skerry extends AutoCloseable {
  /// Creates a thread-safe client. No server is contacted until the first request.
  ///
  /// @param config cluster addresses, credentials and resource limits
  /// @throws IllegalArgumentException if the content cache directory is unusable
  /// @throws IllegalStateException if the library was repackaged without its service files
  static Skerry connect(ClientConfig config) {
    // Not the context class loader: in Hadoop or Spark it may not see this library.
    return ServiceLoader.load(SkerryProvider.class, Skerry.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "META-INF/services/"
                    + SkerryProvider.class.getName()
                    + " is missing; keep service files when repackaging the Skerry client"))
        .connect(config);
  }

  /// Returns the file API.
  @Routed(PART)
  FileSystem files();

  /// Returns the administration API.
  @Routed(PART)
  ClusterAdmin cluster();

  /// Returns the API that explains the state of a server, namespace or file.
  @Routed(PART)
  Diagnostics diagnostics();

  /// Returns when the client's access token expires or, if it uses none, its current certificate.
  @Routed(LOCAL)
  Instant credentialsExpireAt();

  /// Renews the client's certificate now if it is due; see [IdentityRenewer#renewIfDue]. Only a
  /// program that closes its client within seconds needs to call this method.
  ///
  /// @return whether the certificate file was replaced
  @Routed(CLUSTER)
  boolean renewCertificateIfDue() throws IOException;

  /// Returns whether a call has outlasted the call timeout and is still retrying; see
  /// [ClientConfig#withHardRetries].
  @Routed(LOCAL)
  boolean isWaitingForCluster();

  /// Returns the file data transferred so far, per storage node.
  @Routed(LOCAL)
  TransferStatistics statistics();

  /// Returns the counters of the metadata cache.
  @Routed(LOCAL)
  MetadataCacheStatistics metadataCache();

  /// Returns the counters of the on-disk content cache.
  @Routed(LOCAL)
  ContentCacheStatistics contentCache();

  /// Closes all sessions and connections. Blocks for at most about two seconds, plus up to ten if
  /// it has to update the identity files after a CA rotation.
  @Override
  @Routed(LOCAL)
  void close();
}
