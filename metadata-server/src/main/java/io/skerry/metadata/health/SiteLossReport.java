package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Warns of each site whose loss would stop a metadata group or the writes to a namespace.
///
/// @param voters the addresses of the voters of each metadata group, indexed by group ID
record SiteLossReport(RootGroupSnapshot rows, List<List<String>> voters) {
  List<HealthNotice> warnings() {
    List<String> sites =
        Stream.concat(
                rows.topology().peersIncludingRemoved().stream()
                    .filter(Peer::isMember)
                    .map(Peer::location),
                rows.topology().nodes().stream()
                    .filter(it -> it.role() == Role.STORAGE)
                    .map(it -> it.location()))
            .map(it -> it.site())
            .filter(site -> !site.isEmpty())
            .distinct()
            .sorted()
            .toList();
    return sites.size() < 2
        ? List.of()
        : sites.stream()
            .flatMap(site -> Stream.of(quorumWarning(site), writeWarning(site)))
            .flatMap(Optional::stream)
            .toList();
  }

  private Optional<HealthNotice> quorumWarning(String site) {
    List<String> atSite =
        rows.topology().peersIncludingRemoved().stream()
            .filter(it -> it.location().site().equals(site))
            .map(Peer::address)
            .toList();
    List<Integer> stopped = new ArrayList<>();
    for (int group = 0; group < voters.size(); group++) {
      long lost = voters.get(group).stream().filter(atSite::contains).count();
      if (lost > 0 && 2 * lost >= voters.get(group).size()) {
        stopped.add(group);
      }
    }
    return (stopped.contains(0)
            ? Optional.of("the cluster")
            : namespaces(it -> stopped.contains(it.group())))
        .map(what ->
            new HealthNotice(
                NoticeCode.SITE_LOSS_STOPS_QUORUM,
                Subject.CLUSTER,
                stopped.stream().map(Subject::metadataGroup).toList(),
                "losing site "
                    + site
                    + " would stop "
                    + what
                    + ": no majority of voters would remain; spread the voters over three"
                    + " sites (skerry join --tie-breaker), or keep a mirror (skerry mirror)"));
  }

  private Optional<HealthNotice> writeWarning(String site) {
    Predicate<Namespace> stopped = it -> writesNeedSite(rows, it.policy(), site);
    return namespaces(stopped)
        .map(what ->
            new HealthNotice(
                NoticeCode.SITE_LOSS_STOPS_WRITES,
                Subject.CLUSTER,
                rows.namespaces().stream()
                    .filter(stopped)
                    .map(it -> Subject.namespace(it.name()))
                    .toList(),
                "losing site "
                    + site
                    + " would stop writes to "
                    + what
                    + ": fewer than min-replicas replicas are at other synchronous sites;"
                    + " change sites or min-replicas with skerry namespace set"));
  }

  /// Writes continue as long as one placement group can reach the write quorum.
  static boolean writesNeedSite(RootGroupSnapshot rows, Namespace.Policy policy, String site) {
    List<PlacementGroup> groups =
        rows.topology().placementGroups().stream()
            .filter(it -> it.matchesPolicy(policy.replicas(), policy.sites()))
            .toList();
    return !groups.isEmpty()
        && groups.stream()
            .map(it -> rows.topology().sitesOf(it.writers()))
            .map(it ->
                it.replicaSites().stream()
                    .filter(other -> !other.equals(site) && !policy.asyncSites().contains(other))
                    .count())
            .allMatch(remaining -> remaining < policy.minReplicas());
  }

  private Optional<String> namespaces(Predicate<Namespace> filter) {
    return rows.namespaces().stream()
        .filter(filter)
        .map(it -> "/" + it.name())
        .reduce((first, second) -> first + ", " + second);
  }
}
