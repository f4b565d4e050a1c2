package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;

/// Rules for namespaces with a site constraint (ADR 0018).
public final class SiteRules {
  private SiteRules() {}

  /// Rejects sites with too few storage nodes, which usually indicates a misspelled name.
  ///
  /// @param unit "replica" or "shard", for the error message
  public static void requireNodes(Overlay state, SiteReplicas sites, String unit)
      throws RejectedException {
    for (String site : sites.names()) {
      long available = nodesAt(state, site);
      if (available < sites.replicasAt(site)) {
        throw invalid(
            "Site %s has %d serving storage nodes but needs %d, one per %s; see skerry node list"
                .formatted(site, available, sites.replicasAt(site), unit));
      }
    }
  }

  /// Returns the namespaces with this constraint, which share placement groups.
  public static List<Namespace> namespacesWith(Overlay state, SiteReplicas sites) {
    return state.scanAll(Namespace.all()).stream()
        .filter(namespace -> namespace.policy().sites().equals(sites))
        .toList();
  }

  /// Returns whether no namespace has this constraint, as when it changed after placement groups
  /// were planned.
  public static boolean isUnused(Overlay state, SiteReplicas sites) {
    return !sites.isUnconstrained() && namespacesWith(state, sites).isEmpty();
  }

  public static String siteOf(Overlay state, int node) {
    return state.get(Node.key(node)).orElseThrow().location().site();
  }

  /// Fails if placement groups with this constraint still write to their previous sites.
  public static void requireMigrationComplete(Overlay state, SiteReplicas sites)
      throws RejectedException {
    boolean complete =
        state.clusterMap().groups().stream()
            .filter(group -> group.dataSites().equals(sites))
            .flatMap(group -> group.writers().stream())
            .flatMap(node -> state.get(Node.key(node)).stream())
            .allMatch(node -> sites.allows(node.location().site()));
    if (!complete) {
      throw invalid(
          "Data of other namespaces is still moving to "
              + sites
              + "; retry when skerry health shows that it has finished");
    }
  }

  /// Returns the number of serving storage nodes at a site.
  public static long nodesAt(Overlay state, String site) {
    return state.clusterMap().nodes().stream()
        .filter(node -> node.acceptsData() && node.location().site().equals(site))
        .count();
  }

  /// Rejects a policy that could store data outside its sites, or whose erasure scheme would not
  /// survive the loss of a site, or whose asynchronous sites or `min-sites` conflict with another
  /// setting.
  public static void requireCompatiblePolicy(Overlay state, Namespace.Policy policy)
      throws RejectedException {
    if (!policy.sites().isUnconstrained() && policy.inlineBytes() > 0) {
      throw invalid(
          ("A site constraint (%s) cannot be combined with inline files, because metadata may be"
                  + " stored at any site")
              .formatted(policy.sites()));
    }
    if (!policy.asyncSites().isEmpty()) {
      requireValidAsyncSites(policy);
    }
    if (policy.minSites() > 1) {
      MinSitesRules.requireCompatible(policy);
    }
    Optional<SiteErasureCoding> layout =
        policy.erasureRule().flatMap(rule -> SiteErasureCoding.of(rule.scheme(), policy.sites()));
    if (layout.isPresent()) {
      requireSurvivesSiteLoss(layout.get());
    }
  }

  private static void requireValidAsyncSites(Namespace.Policy policy) throws RejectedException {
    if (policy.sites().isUnconstrained()) {
      throw invalid("async-sites requires a site constraint; set sites, or async-sites=none");
    }
    int synchronous = policy.replicas();
    for (String site : policy.asyncSites()) {
      if (!policy.sites().allows(site)) {
        throw invalid(
            "async-sites names %s, which is not in sites=%s".formatted(site, policy.sites()));
      }
      if (!site.matches("[^/\\p{Cntrl}]{1,50}")) { // it becomes part of snapshot names
        throw invalid(
            "The name of an asynchronous site must have at most 50 characters and no slash");
      }
      synchronous -= policy.sites().replicasAt(site);
    }
    if (synchronous == 0) {
      throw invalid("async-sites must leave at least one site that writes wait for");
    }
    if (synchronous < policy.minReplicas()) {
      throw invalid(
          ("min-replicas is %d, but sites=%s has only %d outside async-sites=%s; add replicas at"
                  + " the other sites or lower min-replicas")
              .formatted(
                  policy.minReplicas(),
                  policy.sites(),
                  synchronous,
                  String.join(",", policy.asyncSites())));
    }
    if (policy.erasureRule().isPresent()) {
      throw invalid(
          "async-sites cannot be combined with erasure-coding, because one site may hold too few"
              + " shards to recover from");
    }
  }

  private static void requireSurvivesSiteLoss(SiteErasureCoding layout) throws RejectedException {
    if (layout.isWeakerThanReplicas()) {
      throw invalid(
          ("Shards of %s would be placed at %s and, unlike replicas, would not survive the loss of"
                  + " a site; use more parity (rs-3-3 for two sites, rs-4-2 for three) or"
                  + " none: skerry"
                  + " namespace set NAME erasure-coding=...")
              .formatted(layout.scheme(), layout.shardsPerSite()));
    }
  }

  /// Returns whether the policy has a new site constraint for which no placement groups exist yet.
  public static boolean awaitsGroups(Overlay state, Namespace.Policy policy) {
    return !policy.sites().isUnconstrained()
        && state.clusterMap().groups().stream()
            .noneMatch(group -> group.matchesPolicy(policy.replicas(), policy.sites()));
  }
}
