package io.skerry.metadata.server;

import io.skerry.daemon.config.ConfigBinder;
import io.skerry.daemon.config.Key;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreUrl;
import java.nio.file.Path;
import java.util.Optional;

/// Selects a backup in an external store for the offline commands.
///
/// @param cluster by default, the only one whose backups the master key decrypts
/// @param backup by default the newest
/// @param standalone whether the cluster is restored as a standalone server
record StoreRestoreSpec(
    @Key String url,
    @Key Optional<String> endpoint,
    @Key Optional<String> region,
    @Key Optional<Path> credentials,
    @Key Optional<String> cluster,
    @Key Optional<Long> backup,
    @Key Path masterKey,
    @Key(defaultValue = "false") boolean standalone) {

  /// @throws ConfigException if the file is invalid
  static StoreRestoreSpec read(Path file) {
    return ConfigBinder.read(
        StoreRestoreSpec.class, file, file.toAbsolutePath().resolveSibling(""));
  }

  /// @throws IllegalArgumentException with an explanation, if the URL or endpoint is invalid
  StoreDescriptor store() {
    return StoreDescriptor.ofUrl(
        StoreUrl.parse(url).toString(), StoreUrl.endpoint(endpoint.orElse("")), region.orElse(""));
  }
}
