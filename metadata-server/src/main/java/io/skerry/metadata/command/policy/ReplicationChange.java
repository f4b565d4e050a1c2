package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// The part of [UpdateNamespace] that changes replicas, the write quorum and sites. It updates the
/// placement groups; repair then copies or moves the data. Namespaces share placement groups, so
/// the caller must name every namespace that is affected.
final class ReplicationChange {
  private final Overlay state;
  private final List<Namespace> namespaces;
  private final NamespaceSettings changes;

  ReplicationChange(Overlay state, List<Namespace> namespaces, NamespaceSettings changes) {
    this.state = state;
    this.namespaces = namespaces;
    this.changes = changes;
  }

  /// Writes the placement groups and returns the updated namespaces, which the caller must write.
  List<Namespace> apply() throws RejectedException {
    List<Namespace> updated = new ArrayList<>();
    for (Namespace namespace : namespaces) {
      updated.add(patched(namespace));
    }
    Optional<SiteReplicas> sites = changes.find(NamespaceSetting.SITES);
    if (sites.isPresent()
        && namespaces.stream().anyMatch(it -> !it.policy().sites().equals(sites.get()))) {
      moveTo(sites.get());
    } else if (changes.contains(NamespaceSetting.REPLICAS)) {
      growGroups(changes.get(NamespaceSetting.REPLICAS));
    }
    return updated;
  }

  private Namespace patched(Namespace namespace) throws RejectedException {
    Namespace.Policy policy = namespace.policy();
    SiteReplicas sites = changes.find(NamespaceSetting.SITES).orElse(policy.sites());
    if (sites.isUnconstrained() != policy.sites().isUnconstrained()) {
      throw invalid(
          ("Namespace %s has sites=%s, and a site constraint cannot be added or removed; copy the"
                  + " data to a new namespace")
              .formatted(namespace.name(), policy.sites()));
    }
    int replicas = replicas(namespace, sites);
    boolean raised = sites.isUnconstrained() && replicas > policy.replicas();
    int defaultQuorum =
        Math.max(policy.minReplicas(), raised ? NamespaceSetting.MIN_REPLICAS.defaultValue() : 1);
    int quorum = changes.find(NamespaceSetting.MIN_REPLICAS).orElse(defaultQuorum);
    if (quorum > replicas) {
      throw invalid(
          "A write cannot wait for %d of %d replicas; adjust min-replicas"
              .formatted(quorum, replicas));
    }
    if (raised || quorum > policy.minReplicas()) {
      requireRunningNodes(raised ? replicas : quorum);
    }
    return sites.isUnconstrained()
        ? namespace.withReplicas(replicas, quorum)
        : namespace.withSites(sites, quorum);
  }

  private int replicas(Namespace namespace, SiteReplicas sites) throws RejectedException {
    int implied =
        sites.isUnconstrained() ? namespace.policy().replicas() : sites.replicaSites().size();
    int replicas = changes.find(NamespaceSetting.REPLICAS).orElse(implied);
    if (replicas > NamespaceSetting.MAX_REPLICAS) {
      throw invalid("The replica count must be 1 to " + NamespaceSetting.MAX_REPLICAS);
    }
    if (!sites.isUnconstrained() && replicas != implied) {
      throw invalid(
          "The site constraint %s determines the replica count of namespace %s; set sites instead"
              .formatted(sites, namespace.name()));
    }
    if (replicas < implied) {
      throw invalid(
          "Namespace %s has %d replicas; the count cannot be lowered"
              .formatted(namespace.name(), implied));
    }
    return replicas;
  }

  private void requireRunningNodes(int replicas) throws RejectedException {
    long up = state.clusterMap().nodes().stream().filter(it -> it.acceptsData() && it.up()).count();
    if (up < replicas) {
      throw invalid(
          "%d replicas need %d running storage nodes, but the cluster has %d; add nodes first"
              .formatted(replicas, replicas, up));
    }
  }

  private void growGroups(int replicas) throws RejectedException {
    int lowest = namespaces.stream().mapToInt(it -> it.policy().replicas()).min().orElseThrow();
    // A chunk may be in a group larger than its policy asks for (see Placement), so every group
    // between the old and the new count must grow.
    IntPredicate grows = count -> count >= lowest && count < replicas;
    List<Namespace> affected =
        SiteRules.namespacesWith(state, SiteReplicas.ANYWHERE).stream()
            .filter(it -> grows.test(it.policy().replicas()))
            .toList();
    if (!namespaces.containsAll(affected)) {
      throw invalid(
          "These namespaces share placement groups and must be raised together: "
              + names(affected));
    }
    for (PlacementGroup group : state.scanAll(PlacementGroup.all())) {
      if (!group.isStriped() && group.sites().isUnconstrained() && grows.test(group.replicas())) {
        state.put(group.withReplicas(replicas));
      }
    }
  }

  private void moveTo(SiteReplicas sites) throws RejectedException {
    SiteReplicas before = namespaces.getFirst().policy().sites();
    List<Namespace> affected = SiteRules.namespacesWith(state, before);
    if (!affected.containsAll(namespaces) || !namespaces.containsAll(affected)) {
      throw invalid(
          "Namespaces at %s move together; name exactly these: %s"
              .formatted(before, names(affected)));
    }
    SiteRules.requireNodes(state, sites, "replica");
    if (!SiteRules.namespacesWith(state, sites).isEmpty()) {
      throw invalid("Another namespace has sites=" + sites + "; placement groups cannot be merged");
    }
    moveGroups(before, sites);
  }

  private void moveGroups(SiteReplicas before, SiteReplicas sites) throws RejectedException {
    List<PlacementGroup> groups =
        state.scanAll(PlacementGroup.all()).stream()
            .filter(group -> group.dataSites().equals(before))
            .toList();
    for (SiteErasureCoding old :
        groups.stream().flatMap(group -> group.stripeConstraint().stream()).distinct().toList()) {
      SiteRules.requireNodes(
          state, new SiteErasureCoding(old.scheme(), sites).shardsPerSite(), "shard");
    }
    groups.stream()
        .filter(group -> !group.isStriped())
        .forEach(group -> state.put(group.movedTo(sites)));
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      SiteErasureCoding next =
          new SiteErasureCoding(stripe.getFirst().stripeConstraint().orElseThrow().scheme(), sites);
      Stripes.reassignSites(stripe, next, node -> SiteRules.siteOf(state, node))
          .forEach(state::put);
    }
  }

  private static String names(List<Namespace> list) {
    return list.stream().map(Namespace::name).collect(Collectors.joining(","));
  }
}
