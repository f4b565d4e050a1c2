package io.skerry.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Opens stores without regard to their markers, for offline tools. Servers use [StoreRegistry].
public final class ObjectStores {
  private ObjectStores() {}

  /// Opens a cluster's part of a store without contacting it. The caller must close the result.
  ///
  /// @param credentials a file in the format of `~/.aws/credentials`; if it is not given or has no
  ///   profile for the store, the AWS SDK's default provider chain applies
  /// @throws IllegalArgumentException if the URL or endpoint is invalid
  public static ObjectStore open(
      StoreDescriptor store, String cluster, Optional<Path> credentials) {
    return backend(store, cluster, credentials, StallGuard.TIMEOUT);
  }

  static Backend backend(
      StoreDescriptor store, String cluster, Optional<Path> credentials, Duration timeout) {
    return switch (StoreUrl.parse(store.url())) {
      case StoreUrl.Directory url ->
          new DirectoryStore(store, url.path().resolve(cluster), timeout);
      case StoreUrl.S3 url -> S3Store.open(store, url, cluster, credentials, timeout);
    };
  }

  /// Returns the names of the clusters that have a marker or backups in a store, sorted.
  ///
  /// @throws IllegalArgumentException if the URL or endpoint is invalid
  public static List<String> clusters(StoreDescriptor store, Optional<Path> credentials)
      throws StoreException {
    List<String> clusters = new ArrayList<>();
    try (Backend objects = backend(store, "", credentials, StallGuard.TIMEOUT)) {
      for (String name : objects.directories()) {
        if (objects.stat(name + "/" + StoreKeys.MARKER).isPresent()
            || !objects.list(name + "/" + StoreKeys.backups(), "", 1).isEmpty()) {
          clusters.add(name);
        }
      }
    }
    return clusters.stream().sorted().toList();
  }
}
