package io.skerry.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The master key, which wraps the keys of namespaces and everything else that is secret.
///
/// @param name by which its file tells it from others
/// @param version counts its changes, from 1
/// @param since when it came into use; empty: with the cluster
/// @param servers metadata servers, and what they have said of master keys
public record MasterKeyStatus(
    String name, int version, Optional<Instant> since, List<Server> servers) {
  public MasterKeyStatus {
    servers = List.copyOf(servers);
  }

  /// A metadata server.
  ///
  /// @param keys names of the master keys that it has
  /// @param version of the one without which it cannot start again
  public record Server(String name, boolean up, List<String> keys, int version) {
    public Server {
      keys = List.copyOf(keys);
    }
  }
}
