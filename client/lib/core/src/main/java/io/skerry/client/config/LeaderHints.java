package io.skerry.client.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Stores the last known leader of each scope, and the metadata server list if it differs from the
/// configured one. A scope is a namespace name, or the empty string for the root group.
///
/// Hints only save a round trip and may be stale or lost. Implementations must be thread-safe and
/// must not block for long.
public interface LeaderHints {
  /// Returns the last known leader of a scope, as host:port.
  Optional<String> leader(String scope);

  /// Saves the leader of a scope.
  void saveLeader(String scope, String address);

  /// A versioned list of all metadata servers, as host:port.
  record Servers(long version, List<String> addresses) {
    public Servers {
      addresses = List.copyOf(addresses);
    }
  }

  /// Returns the last saved server list, which may be empty.
  default Servers servers() {
    return new Servers(0, List.of());
  }

  /// Saves the server list after a membership change.
  default void saveServers(Servers servers) {}

  /// Returns a store that is not persisted.
  static LeaderHints inMemory() {
    return new InMemory(new ConcurrentHashMap<>());
  }

  /// A store backed by a concurrent map.
  record InMemory(Map<String, String> leaders) implements LeaderHints {
    @Override
    public Optional<String> leader(String scope) {
      return Optional.ofNullable(leaders.get(scope));
    }

    @Override
    public void saveLeader(String scope, String address) {
      leaders.put(scope, address);
    }
  }
}
