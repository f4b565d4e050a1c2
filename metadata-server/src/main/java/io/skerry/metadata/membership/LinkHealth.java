package io.skerry.metadata.membership;

import io.skerry.metadata.raft.transport.PeerReachability;
import java.util.List;
import java.util.Map;

/// Which lines between metadata servers are broken: one misses a server that another reaches (ADR
/// 0130). Servers are named by their addresses.
///
/// @param told by those that have reported lately
public record LinkHealth(Map<String, PeerReachability> told) {
  public LinkHealth {
    told = Map.copyOf(told);
  }

  /// Who runs, and is missed by this server.
  public List<String> beyond(String server) {
    PeerReachability own = told.get(server);
    return own == null
        ? List.of()
        : own.missed().stream()
            .filter(peer -> told.values().stream().anyMatch(it -> it.reached().contains(peer)))
            .sorted()
            .toList();
  }

  /// One that has just started misses nobody either.
  private boolean reachesAny(String server) {
    PeerReachability own = told.get(server);
    return own != null && !own.reached().isEmpty();
  }

  /// Who should not lead: those that have not reported, or have more broken lines than need be.
  ///
  /// @param fit voters against whom nothing else speaks
  List<String> badlyConnected(List<String> all, List<String> fit) {
    int fewest =
        fit.stream()
            .filter(this::reachesAny)
            .mapToInt(server -> beyond(server).size())
            .min()
            .orElse(Integer.MAX_VALUE);
    return all.stream().filter(it -> !told.containsKey(it) || beyond(it).size() > fewest).toList();
  }
}
