package io.skerry.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The state of the master key, which wraps namespace keys and all other cluster secrets.
///
/// @param name identifies the key in the key store
/// @param version starts at 1 and increases with each rotation
/// @param since time of the last rotation; empty for the initial key
/// @param servers the key state reported by each metadata server
public record MasterKeyStatus(
    String name, int version, Optional<Instant> since, List<Server> servers) {
  public MasterKeyStatus {
    servers = List.copyOf(servers);
  }

  /// Returns the servers that are down or may still need an older key. While there are any, retired
  /// keys must stay in the key stores.
  public List<Server> laggingServers() {
    return servers.stream().filter(it -> !it.up() || it.version() != version).toList();
  }

  /// The master keys of one metadata server.
  ///
  /// @param keys names of the keys in its key store
  /// @param version the key version that it needs to restart
  public record Server(String name, boolean up, List<String> keys, int version) {
    public Server {
      keys = List.copyOf(keys);
    }
  }
}
