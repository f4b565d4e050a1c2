package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.Collections;
import java.util.List;

/// Rejects configurations in which `min-sites` would not let a namespace survive the loss of a site
/// (ADR 0054). The health report covers what changes later.
public final class MinSitesRules {
  private MinSitesRules() {}

  /// Sets `min-sites` to 2 if a change spreads a namespace's writes over several sites for the
  /// first time (ADR 0073).
  ///
  /// @throws RejectedException if the namespace would still not survive the loss of a site
  public static Namespace withImpliedMinSites(
      Overlay state, Namespace.Policy before, Namespace changed) throws RejectedException {
    Namespace.Policy after = changed.policy();
    if (after.minSites() > 1 || spansSites(before) || !spansSites(after)) {
      return changed;
    }
    Namespace implied = changed.withMinSites(2);
    try {
      requireCompatible(implied.policy());
      requireServers(state, implied);
    } catch (RejectedException e) {
      throw invalid(
          ("sites=%s would not survive the loss of a site: %s. To accept that this can stop the"
                  + " namespace and lose acknowledged writes, set min-sites=1")
              .formatted(after.sites(), e.getMessage()));
    }
    return implied;
  }

  private static boolean spansSites(Namespace.Policy policy) {
    return policy.sites().names().stream().filter(it -> !policy.asyncSites().contains(it)).count()
        > 1;
  }

  /// Checks the settings that determine where data is stored.
  static void requireCompatible(Namespace.Policy policy) throws RejectedException {
    if (policy.minSites() > policy.replicas()) {
      throw invalid(
          "min-sites=%d needs at least as many replicas, but there are %d"
              .formatted(policy.minSites(), policy.replicas()));
    }
    if (policy.sites().isUnconstrained()) {
      if (policy.erasureRule().isPresent()) {
        throw invalid(
            "min-sites with erasure-coding needs a site constraint (sites), because"
                + " one site could otherwise hold too many shards");
      }
      return;
    }
    List<String> replicas =
        policy.sites().replicaSites().stream()
            .filter(it -> !policy.asyncSites().contains(it))
            .toList();
    if (replicas.stream().distinct().count() < policy.minSites()) {
      throw invalid(
          "min-sites=%d needs as many synchronous sites in sites=%s"
              .formatted(policy.minSites(), policy.sites()));
    }
    for (String site : replicas) {
      int left = replicas.size() - Collections.frequency(replicas, site);
      if (left < policy.minReplicas()) {
        throw invalid(
            ("min-sites continues writes while a site is down, but without site %s, sites=%s has"
                    + " fewer than min-replicas=%d; add replicas or set min-replicas=%d")
                .formatted(site, policy.sites(), policy.minReplicas(), left));
      }
    }
  }

  /// Checks that the servers are spread over enough sites, whether they are up or not.
  public static void requireServers(Overlay state, Namespace namespace) throws RejectedException {
    long storageSites =
        state.clusterMap().nodes().stream()
            .filter(Node::acceptsData)
            .map(node -> node.location().site())
            .distinct()
            .count();
    if (storageSites < namespace.policy().minSites()) {
      throw invalid(
          "min-sites=%d needs storage nodes at as many sites; see skerry node list"
              .formatted(namespace.policy().minSites()));
    }
    List<Peer> peers = state.scanAll(Peer.all());
    requireSpread(peers.stream().filter(Peer::isVoter).toList());
    requireSpread(peers.stream().filter(MetadataGroups.of(state, namespace)::isVoter).toList());
  }

  /// If no site has half of the voters, every committed entry is at two sites, including inline
  /// files, and a majority survives the loss of any site.
  private static void requireSpread(List<Peer> voters) throws RejectedException {
    List<String> sites = voters.stream().map(peer -> peer.location().site()).toList();
    for (Peer peer : voters) {
      String site = peer.location().site();
      if (site.isEmpty()) {
        throw invalid(
            "Metadata server " + peer.name() + " has not reported its site yet; start it");
      }
      int count = Collections.frequency(sites, site);
      if (2 * count >= sites.size()) {
        throw invalid(
            ("min-sites needs metadata that survives the loss of a site, but site %s has %d of %d"
                    + " voters; spread them over three sites, for example with: skerry join"
                    + " --tie-breaker")
                .formatted(site, count, sites.size()));
      }
    }
  }
}
