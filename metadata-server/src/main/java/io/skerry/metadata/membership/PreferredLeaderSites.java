package io.skerry.metadata.membership;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Determines each metadata group's preferred leader site: the site that most of its namespaces
/// specify.
public final class PreferredLeaderSites {
  private final RootGroupCache rootCache;
  private final Peers peers;

  public PreferredLeaderSites(RootGroupCache rootCache, Peers peers) {
    this.rootCache = rootCache;
    this.peers = peers;
  }

  /// Returns the addresses of the metadata servers at the group's preferred site; empty if it has
  /// none.
  Set<String> servers(int group) {
    Optional<String> site = of(group, rootCache.current().namespaces());
    return peers.present().stream()
        .filter(peer -> site.filter(peer.location().site()::equals).isPresent())
        .map(Peer::address)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Returns the most frequently specified site. Ties are broken alphabetically.
  static Optional<String> of(int group, List<Namespace> namespaces) {
    Map<String, Long> votes =
        namespaces.stream()
            .filter(namespace -> namespace.group() == group && !namespace.leaderSite().isEmpty())
            .map(Namespace::leaderSite)
            .collect(
                Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
    return votes.entrySet().stream()
        .min(Comparator.comparingLong(entry -> -entry.getValue()))
        .map(Map.Entry::getKey);
  }
}
