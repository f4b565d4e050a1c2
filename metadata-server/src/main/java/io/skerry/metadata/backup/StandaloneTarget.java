package io.skerry.metadata.backup;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The standalone server that a backup is restored to. Its single storage node cannot satisfy the
/// settings that namespaces had in a cluster.
///
/// @param nodes the names of its storage node and worker
public record StandaloneTarget(String site, Set<String> nodes) {
  public StandaloneTarget {
    nodes = Set.copyOf(nodes);
  }

  /// Lowers a namespace's redundancy to one replica. A site constraint that excludes the server is
  /// kept, because it may be a legal requirement.
  Namespace adapt(Namespace namespace) {
    SiteReplicas sites = namespace.policy().sites();
    if (!sites.allows(site)) {
      return namespace;
    }
    Namespace lowered =
        namespace
            .withErasureRule(Optional.empty())
            .withAsyncSites(List.of())
            .withReplicas(1, 1)
            .withMinSites(1);
    return (sites.isUnconstrained()
            ? lowered
            : lowered.withSites(new SiteReplicas(List.of(site)), 1))
        .withLeaderSite(namespace.leaderSite().equals(site) ? site : "");
  }

  /// Returns what the operator must know about a namespace on this server, if anything.
  public Optional<String> warning(Namespace namespace) {
    Namespace.Policy before = namespace.policy();
    if (!before.sites().allows(site)) {
      return Optional.of(
          ("/%s may be stored only at %s, but this server is at site %s; to use it, restore with"
                  + " --site, or add storage nodes at its sites")
              .formatted(namespace.name(), before.sites(), site));
    }
    Namespace adapted = adapt(namespace);
    List<String> changed = new ArrayList<>();
    if (before.replicas() > 1) {
      changed.add(
          before.sites().isUnconstrained()
              ? "replicas=" + before.replicas()
              : "sites=" + before.sites());
    }
    if (before.minSites() > 1) {
      changed.add("min-sites=" + before.minSites());
    }
    if (!before.asyncSites().isEmpty()) {
      changed.add("async-sites=" + String.join(",", before.asyncSites()));
    }
    before.erasureRule().ifPresent(rule -> changed.add("erasure-coding=" + rule.scheme()));
    if (!adapted.leaderSite().equals(namespace.leaderSite())) {
      changed.add("leader-site=" + namespace.leaderSite());
    }
    return changed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "/%s has one replica on this server; it had %s"
                .formatted(namespace.name(), String.join(" ", changed)));
  }
}
