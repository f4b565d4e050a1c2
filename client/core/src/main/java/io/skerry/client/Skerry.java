package io.skerry.client;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.stats.ContentCacheStatistics;
import io.skerry.client.stats.MetadataCacheStatistics;
import io.skerry.client.stats.TransferStatistics;
import java.time.Instant;
import java.util.ServiceLoader;

/// A connection to one cluster: one set of channels and sessions, shared by everything that is got
/// from it. Close it when done; files that are still open then fail.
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
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "META-INF/services/"
                        + SkerryProvider.class.getName()
                        + " is missing; keep service files when repackaging the Skerry client"))
        .connect(config);
  }

  FileSystem files();

  ClusterAdmin cluster();

  /// When this client is shut out: the end of its access token, or of its certificate unless its
  /// user joins again before.
  Instant accessEnds();

  /// File contents moved so far, by storage node.
  TransferStatistics statistics();

  /// Questions about names, attributes and contents, by where their answers came from.
  MetadataCacheStatistics metadataCache();

  /// What came from this machine instead of storage nodes.
  ContentCacheStatistics contentCache();

  /// Ends the sessions and the connections, within about two seconds.
  @Override
  void close();
}
