package io.skerry.metadata.command.policy;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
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

/// The part of [UpdateNamespace] that changes replicas, the write quorum and sites (ADR 0060).
///
/// If no other namespace can have data in the placement groups, they adopt the new policy, and
/// repair adds or removes members. Otherwise they stay as they are, and the namespace's data group
/// moves its chunks to other placement groups.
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
    Namespace.Policy before = namespaces.getFirst().policy();
    Namespace.Policy after = updated.getFirst().policy();
    boolean inPlace = !isSamePlacement(before, after) && isExclusive(before, after);
    for (int i = 0; i < updated.size(); i++) {
      if (!isSamePlacement(namespaces.get(i).policy(), updated.get(i).policy())) {
        requireSites(updated.get(i).policy(), inPlace);
        requireStoreConfirmed(namespaces.get(i), updated.get(i).policy().sites());
      }
    }
    if (inPlace) {
      convertGroups(before, after);
    }
    return updated;
  }

  private static boolean isSamePlacement(Namespace.Policy one, Namespace.Policy other) {
    return one.replicas() == other.replicas() && one.sites().equals(other.sites());
  }

  private Namespace patched(Namespace namespace) throws RejectedException {
    Namespace.Policy policy = namespace.policy();
    SiteReplicas sites = changes.find(NamespaceSetting.SITES).orElse(policy.sites());
    int replicas = replicas(namespace, sites);
    boolean raised = sites.isUnconstrained() && replicas > policy.replicas();
    int defaultQuorum =
        Math.max(policy.minReplicas(), raised ? NamespaceSetting.MIN_REPLICAS.defaultValue() : 1);
    int quorum =
        changes.find(NamespaceSetting.MIN_REPLICAS).orElse(Math.min(defaultQuorum, replicas));
    if (quorum > replicas) {
      throw invalid(
          "A write cannot wait for %d of %d replicas; adjust min-replicas"
              .formatted(quorum, replicas));
    }
    if (raised || quorum > policy.minReplicas()) {
      requireRunningNodes(raised ? replicas : quorum);
    }
    boolean moves = replicas != policy.replicas() || !sites.equals(policy.sites());
    Namespace changed =
        (moves ? namespace.withPendingChange(state.mapVersion() + 1) : namespace)
            .withSites(sites, quorum)
            .withReplicas(replicas, quorum);
    if (sites.isUnconstrained() == policy.sites().isUnconstrained()) {
      return changed;
    }
    return changed.withInlineBytes(
        sites.isUnconstrained() ? NamespaceSetting.INLINE_THRESHOLD.defaultValue() : 0);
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

  /// Checks that the new policy can be met, and that writes can continue meanwhile.
  private void requireSites(Namespace.Policy policy, boolean inPlace) throws RejectedException {
    SiteRules.requireNodes(state, policy.sites(), "replica");
    Optional<SiteErasureCoding> layout =
        policy
            .erasureRule()
            .map(Namespace.ErasureRule::scheme)
            .flatMap(it -> changes.find(NamespaceSetting.ERASURE_CODING).orElse(Optional.of(it)))
            .flatMap(scheme -> SiteErasureCoding.of(scheme, policy.sites()));
    if (layout.isPresent()) {
      SiteRules.requireNodes(state, layout.get().shardsPerSite(), "shard");
    }
    if (inPlace) {
      return;
    }
    SiteRules.requireMigrationComplete(state, policy.sites());
    List<Node> up =
        state.clusterMap().nodes().stream().filter(it -> it.acceptsData() && it.up()).toList();
    boolean creatable =
        policy.sites().isUnconstrained()
            ? up.size() >= policy.replicas()
            : new SiteReplicas(up.stream().map(it -> it.location().site()).toList())
                .covers(policy.sites());
    if (!creatable
        && state.clusterMap().groups().stream()
            .noneMatch(it -> it.matchesPolicy(policy.replicas(), policy.sites()))) {
      throw invalid(
          ("Too few storage nodes are up to create placement groups with replicas=%d sites=%s;"
                  + " start them first, see skerry node list")
              .formatted(policy.replicas(), policy.sites()));
    }
  }

  /// The `store` setting overrides a constraint, so it must be repeated if it starts to do so.
  private void requireStoreConfirmed(Namespace before, SiteReplicas sites)
      throws RejectedException {
    Optional<ExternalStore> excluded =
        before
            .tiering()
            .flatMap(it -> state.get(ExternalStore.key(it.store())))
            .filter(it -> before.policy().sites().allows(it.site()) && !sites.allows(it.site()));
    if (excluded.isPresent() && !changes.contains(NamespaceSetting.STORE)) {
      throw invalid(
          ("/%1$s is copied to store %2$s, which is outside sites=%3$s; add store=none to remove"
                  + " the data from it, or store=%2$s to keep using it")
              .formatted(before.name(), excluded.get().name(), sites));
    }
  }

  /// Returns whether the placement groups of the old policy hold only data of the named namespaces,
  /// and no other namespace would start writing to them while their members change.
  private boolean isExclusive(Namespace.Policy before, Namespace.Policy after) {
    return namespaces.stream().allMatch(it -> isSamePlacement(it.policy(), before))
        && state.scanAll(Namespace.all()).stream()
            .filter(other -> !namespaces.contains(other))
            .noneMatch(other ->
                other.isRelocating()
                    || mayUse(other.policy(), before)
                    || isSamePlacement(other.policy(), after));
  }

  /// A namespace writes to larger placement groups until its own exist; see `Placement`.
  private static boolean mayUse(Namespace.Policy policy, Namespace.Policy ofGroups) {
    return policy.sites().equals(ofGroups.sites()) && policy.replicas() <= ofGroups.replicas();
  }

  private void convertGroups(Namespace.Policy before, Namespace.Policy after)
      throws RejectedException {
    List<PlacementGroup> groups =
        state.scanAll(PlacementGroup.all()).stream()
            .filter(group -> group.suits(before.replicas(), before.sites()))
            .toList();
    if (!before.sites().isUnconstrained() && !after.sites().isUnconstrained()) {
      for (List<PlacementGroup> stripe : Stripes.of(groups)) {
        var next =
            new SiteErasureCoding(
                stripe.getFirst().stripeConstraint().orElseThrow().scheme(), after.sites());
        SiteRules.requireNodes(state, next.shardsPerSite(), "shard");
        Stripes.reassignSites(stripe, next, node -> SiteRules.siteOf(state, node))
            .forEach(state::put);
      }
    }
    groups.stream()
        .filter(group -> !group.isStriped())
        .forEach(
            group -> state.put(group.withReplicas(after.replicas()).constrainedTo(after.sites())));
  }
}
