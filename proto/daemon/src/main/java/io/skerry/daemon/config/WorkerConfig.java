package io.skerry.daemon.config;

import io.skerry.transport.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The contents of `conf/worker.yaml`.
public record WorkerConfig(
    @Key(doc = SharedKeys.CLUSTER) String cluster,
    @Key(doc = SharedKeys.NODE) String node,
    @Key(doc = SharedKeys.SITE, defaultValue = SharedKeys.DEFAULT_SITE) String site,
    @Key(doc = SharedKeys.STATUS_LISTEN) HostPort statusListen,
    @Key(doc = SharedKeys.METADATA_SERVERS) List<HostPort> metadataServers,
    TlsFiles tls,
    @Key(doc = SharedKeys.STORE_CREDENTIALS, defaultValue = SharedKeys.DEFAULT_STORE_CREDENTIALS)
        Optional<Path> storeCredentials,
    WorkerResources resources) {

  /// Reads and validates the file.
  ///
  /// @throws ConfigException if it is unreadable or invalid
  public static WorkerConfig read(Path file) {
    return ConfigBinder.read(WorkerConfig.class, file);
  }

  /// Returns {@link #metadataServers} as `host:port` strings.
  public List<String> metadataAddresses() {
    return metadataServers.stream().map(HostPort::toString).toList();
  }
}
