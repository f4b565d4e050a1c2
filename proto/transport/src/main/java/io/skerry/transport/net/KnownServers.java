package io.skerry.transport.net;

import io.skerry.proto.rpc.ServerList;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The metadata server addresses known to a process: the list most recently advertised by the
/// cluster, followed by the configured addresses. Thread-safe.
public final class KnownServers {
  private static final int MAX_SERVERS = 64;

  private final List<String> configured;
  private volatile List<String> advertised;

  /// Lists with a lower version are ignored. At least 1, because version 0 means that the sender
  /// has no list.
  private long version;

  /// The advertised list, in a form that can be persisted.
  ///
  /// @param version cluster map version
  /// @param addresses `host:port` of each server
  public record Snapshot(long version, List<String> addresses) {
    public Snapshot {
      addresses = List.copyOf(addresses);
    }
  }

  /// @param configured `host:port` addresses from the configuration
  /// @param last the last persisted list; may be empty, and malformed addresses are dropped
  public KnownServers(List<String> configured, Snapshot last) {
    this.configured = List.copyOf(configured);
    this.advertised = usable(last.addresses());
    this.version = Math.max(1, last.version());
  }

  /// Returns the addresses at which to look for a leader. Configured addresses come last, as a
  /// fallback.
  public List<String> all() {
    Set<String> ordered = new LinkedHashSet<>(advertised);
    ordered.addAll(configured);
    return new ArrayList<>(ordered);
  }

  /// Applies an advertised list unless it is stale, empty or oversized. A restarted or partitioned
  /// server may advertise a stale list.
  ///
  /// @return whether the list was accepted
  public synchronized boolean update(ServerList list) {
    List<String> usable = usable(list.getAddressesList());
    if (list.getVersion() < version || usable.isEmpty() || usable.size() > MAX_SERVERS) {
      return false;
    }
    version = list.getVersion();
    advertised = usable;
    return true;
  }

  /// Returns the last accepted list.
  public synchronized Snapshot snapshot() {
    return new Snapshot(version, advertised);
  }

  private static List<String> usable(List<String> addresses) {
    return addresses.stream().filter(KnownServers::isWellFormed).toList();
  }

  /// Returns whether the address has the form `host:port`.
  public static boolean isWellFormed(String address) {
    return HostPort.tryParse(address).isPresent();
  }
}
