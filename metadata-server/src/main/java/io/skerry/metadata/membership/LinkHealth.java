package io.skerry.metadata.membership;

import io.skerry.metadata.raft.transport.PeerReachability;
import java.util.List;
import java.util.Map;

/// Detects failed links between metadata servers. A link has failed if one server cannot reach a
/// peer that another server can (ADR 0003). Servers are identified by address.
///
/// @param reports recent reachability reports, by sender
public record LinkHealth(Map<String, PeerReachability> reports) {
  public LinkHealth {
    reports = Map.copyOf(reports);
  }

  /// Returns the live peers that the server cannot reach.
  public List<String> unreachableFrom(String server) {
    PeerReachability report = reports.get(server);
    return report == null
        ? List.of()
        : report.unreachable().stream()
            .filter(peer -> reports.values().stream().anyMatch(it -> it.reachable().contains(peer)))
            .sorted()
            .toList();
  }

  /// Distinguishes a well-connected server from one that has just started and has no failures to
  /// report yet.
  private boolean reachesAny(String server) {
    PeerReachability report = reports.get(server);
    return report != null && !report.reachable().isEmpty();
  }

  /// Returns the servers that should not be leader because they have not reported or have more
  /// failed links than the best candidate.
  ///
  /// @param eligible voters that are otherwise eligible
  List<String> badlyConnected(List<String> all, List<String> eligible) {
    int fewest =
        eligible.stream()
            .filter(this::reachesAny)
            .mapToInt(server -> unreachableFrom(server).size())
            .min()
            .orElse(Integer.MAX_VALUE);
    return all.stream()
        .filter(it -> !reports.containsKey(it) || unreachableFrom(it).size() > fewest)
        .toList();
  }
}
