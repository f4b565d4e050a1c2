package io.skerry.sync.replica;

import io.skerry.client.Skerry;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.state.Database;
import java.io.IOException;

/// The directory with which a replica synchronizes.
///
/// @param path its absolute path
/// @param clusterId asks the cluster for its ID
/// @param create creates the directory unless it exists
/// @param renew renews the certificate of the client if it is due
record RemoteRoot(
    String path,
    Endpoint endpoint,
    RecordStore.Call<String> clusterId,
    Database.Work create,
    Database.Work renew) {
  private static final String CLUSTER = "cluster";

  static RemoteRoot of(Skerry client, String path) {
    String trimmed = path.replaceFirst("/+$", "");
    if (!trimmed.startsWith("/") || !TreePath.isValid(trimmed.substring(1))) {
      throw new IllegalArgumentException("'" + path + "' does not have the form /NAMESPACE/PATH");
    }
    ClusterEndpoint cluster = new ClusterEndpoint(client, trimmed);
    return new RemoteRoot(
        trimmed,
        cluster,
        cluster::clusterId,
        () -> {
          if (!cluster.exists()) {
            cluster.createRoot(0700, /* isPrivate= */ false);
          }
        },
        client::renewCertificateIfDue);
  }

  /// Binds a new store to this path, or checks the binding. Works offline.
  void bindPath(RecordStore store) throws IOException {
    String bound = store.getOrCreate("path", path);
    if (!bound.equals(path)) {
      throw new IOException(
          "this is a replica of " + bound + "; use another directory for " + path);
    }
  }

  /// Creates the directory and binds the store to the cluster on first contact; later checks the
  /// binding, which follows handovers and restores.
  ///
  /// @param position returns the last position of the endpoint
  void bindCluster(RecordStore store, RecordStore.Call<String> position) throws IOException {
    String id = clusterId.call();
    if (store.get(CLUSTER).isEmpty()) {
      create.run();
    }
    String bound = store.getOrCreate(CLUSTER, id);
    if (bound.equals(id)) {
      if (endpoint instanceof ClusterEndpoint cluster && !cluster.exists()) {
        cluster.recreateLostRoot(position.call()); // Otherwise the pass reports the directory.
      }
      return;
    }
    if (!(endpoint instanceof ClusterEndpoint cluster && cluster.follow(bound, id, true))) {
      throw new IOException(
          "this replica belongs to cluster " + bound + ", but the client is connected to " + id);
    }
    store.run(() -> store.put(CLUSTER, id));
  }
}
