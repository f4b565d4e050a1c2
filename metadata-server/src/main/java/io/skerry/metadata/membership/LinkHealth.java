package io.skerry.metadata.membership;

import io.skerry.metadata.raft.transport.PeerReachability;
import java.util.List;
import java.util.Map;

/// Detects failed links between metadata servers. A link has failed if one server cannot reach a
/// peer that another server can (ADR 0130). Servers are identified by address.
///
/// @param reports recent reachability reports, by sender
public record LinkHealth(Map<String, PeerReachability> told) {
  public LinkHealth {
    told = Map.copyOf(told);
  }

  /// Returns the live peers that the server cannot reach.
  public List<String> beyond(String server) {
    PeerReachability own = told.get(server);
    return own == null
        ? List.of()
        : own.missed().stream()
            .filter(peer -> told.values().stream().anyMatch(it -> it.reached().contains(peer)))
            .sorted()
            .toList();
  }

  /// Distinguishes a well-connected server from one that has just started and has no failures to
  /// report yet.
  private boolean reachesAny(String server) {
    PeerReachability own = told.get(server);
    return own != null && !own.reached().isEmpty();
  }

  /// Returns the servers that should not be leader because they have not reported or have more
  /// failed links than the best candidate.
  ///
  /// @param eligible voters that are otherwise eligible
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
