package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks that the storage nodes that are up can meet each namespace's policy.
record PlacementHealth(LocalGroups groups, HeartbeatTracker heartbeats) {

  /// Returns the notices for the namespaces with `min-sites` that have no problem.
  List<HealthNotice> addSiteGuarantees(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    Set<String> up =
        heartbeats.voters().stream()
            .filter(heartbeats::isRunning)
            .map(HeartbeatTracker.Voter::address)
            .collect(Collectors.toSet());
    List<HealthNotice> notices = new ArrayList<>();
    for (var namespace : snapshot.namespaces()) {
      Optional<GroupReplica> replica = groups.group(namespace.group());
      if (namespace.policy().minSites() > 1 && replica.isPresent()) {
        var voters =
            new SiteGuarantee.Voters(List.of(groups.root().voters(), replica.get().voters()), up);
        SiteGuarantee guarantee =
            replica.get().readApplied(view -> SiteGuarantee.of(snapshot, view, namespace, voters));
        guarantee.problem().ifPresent(problems::add);
        guarantee.notice().ifPresent(notices::add);
      }
    }
    return notices;
  }

  /// Returns whether every namespace is writable.
  boolean addPlacementProblems(
      RootGroupSnapshot snapshot, List<Node> storage, List<HealthProblem> problems) {
    boolean writable = true;
    for (var namespace : snapshot.namespaces()) {
      int replicas = namespace.policy().replicas();
      SiteReplicas sites = namespace.policy().sites();
      List<Node> up =
          storage.stream()
              .filter(node -> node.up() && sites.allows(node.location().site()))
              .toList();
      List<Node> usable =
          up.stream()
              .filter(node ->
                  !NodeHealth.space(heartbeats, node).isFull() && !namespace.policy().isAsync(node))
              .toList();
      boolean placed =
          snapshot.topology().placementGroups().stream()
              .anyMatch(group -> group.matchesPolicy(replicas, sites));
      Optional<String> undersizedSite =
          sites.names().stream()
              .filter(site -> countAtSite(up, site) < sites.replicasAt(site))
              .findFirst();
      if (undersizedSite.isPresent()) {
        problems.add(
            new HealthProblem(
                ProblemCode.SITE_CONSTRAINT_UNMET,
                Subject.namespace(namespace.name()),
                "site constraint %s is not met: %d storage node(s) up at %s"
                    .formatted(sites, countAtSite(up, undersizedSite.get()), undersizedSite.get()),
                "replicas assigned to that site are not placed at other sites",
                "start or add storage nodes at " + undersizedSite.get()));
      } else if (!placed) {
        problems.add(
            new HealthProblem(
                ProblemCode.NO_PLACEMENT_GROUP,
                Subject.namespace(namespace.name()),
                "no placement group with %d replica(s); %d storage node(s) up"
                    .formatted(replicas, up.size()),
                "placement groups are created as soon as enough nodes are up",
                "ensure that at least %d storage node(s) are up".formatted(replicas)));
      }
      writable &= placed && hasWriteQuorum(snapshot, namespace.policy(), usable);
    }
    return writable;
  }

  private static boolean hasWriteQuorum(
      RootGroupSnapshot snapshot, Namespace.Policy policy, List<Node> usable) {
    ClusterMap map =
        new ClusterMap(snapshot.topology().nodes(), snapshot.topology().placementGroups());
    return replicasOn(usable, policy.sites()) >= policy.minReplicas()
        && usable.stream().map(it -> it.location().site()).distinct().count()
            >= Placement.requiredSites(map, policy);
  }

  /// Returns how many replicas of one chunk the nodes can hold under the site constraint.
  private static long replicasOn(List<Node> nodes, SiteReplicas sites) {
    return sites.isUnconstrained()
        ? nodes.size()
        : sites.names().stream()
            .mapToLong(site -> Math.min(sites.replicasAt(site), countAtSite(nodes, site)))
            .sum();
  }

  private static long countAtSite(List<Node> nodes, String site) {
    return nodes.stream().filter(node -> node.location().site().equals(site)).count();
  }
}
