package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.SiteErasureCoding;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;

/// What follows when the contents of a namespace are bound to sites (ADR 0071).
public final class SiteRules {
  private SiteRules() {}

  /// Refuses sites that cannot take their share: most are misspelt.
  ///
  /// @param each "copy" or "fragment"
  public static void requireNodes(Overlay state, SiteReplicas sites, String each)
      throws RejectedException {
    for (String site : sites.names()) {
      long there = nodesAt(state, site);
      if (there < sites.at(site)) {
        throw new RejectedException(
            ErrorCode.INVALID_ARGUMENT,
            ("Site %s has %d storage nodes that take data and needs %d, one for each %s; see"
                    + " skerry node list")
                .formatted(site, there, sites.at(site), each));
      }
    }
  }

  /// The namespaces that have these sites, and so share placement groups.
  public static List<Namespace> boundTo(Overlay state, SiteReplicas sites) {
    return state.scan(Namespace.all(), Integer.MAX_VALUE).stream()
        .filter(namespace -> namespace.policy().sites().equals(sites))
        .toList();
  }

  /// Whether groups for these sites were planned before their namespaces got others.
  public static boolean givenUp(Overlay state, SiteReplicas sites) {
    return !sites.anywhere() && boundTo(state, sites).isEmpty();
  }

  public static String siteOf(Overlay state, int node) {
    return state.get(Node.key(node)).orElseThrow().place().site();
  }

  /// Refuses sites whose placement groups still write to their former ones.
  public static void requireArrived(Overlay state, SiteReplicas sites) throws RejectedException {
    boolean arrived =
        state.clusterMap().groups().stream()
            .filter(group -> group.sitesOfContents().equals(sites))
            .flatMap(group -> group.writers().stream())
            .flatMap(node -> state.get(Node.key(node)).stream())
            .allMatch(node -> sites.allows(node.place().site()));
    if (!arrived) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "Other contents are moving to " + sites + "; wait for that: skerry health");
    }
  }

  /// Storage nodes of a site that take data.
  public static long nodesAt(Overlay state, String site) {
    return state.clusterMap().nodes().stream()
        .filter(node -> node.takesData() && node.place().site().equals(site))
        .count();
  }

  /// Refuses ways of keeping contents that would take them to other sites, or lose them with one.
  public static void requireKept(Overlay state, Namespace.Policy policy) throws RejectedException {
    if (!policy.sites().anywhere() && policy.inlineBytes() > 0) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          ("Contents that are bound to sites (%s) cannot be kept with the metadata: that may lie"
                  + " at any site")
              .formatted(policy.sites()));
    }
    Optional<SiteErasureCoding> bound =
        policy.coding().flatMap(rule -> SiteErasureCoding.of(rule.coding(), policy.sites()));
    if (bound.isPresent()) {
      requireAsSafe(bound.get());
    }
  }

  private static void requireAsSafe(SiteErasureCoding bound) throws RejectedException {
    if (bound.weakerThanReplicas()) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          ("Fragments of %s would lie at %s and be lost with one site, unlike copies; give the"
                  + " namespace a coding with more parity (rs-3-3 at two sites, rs-4-2 at three) or"
                  + " none: skerry namespace set NAME erasure-coding=...")
              .formatted(bound.coding(), bound.shares()));
    }
  }

  /// Whether the namespace is the first with its sites, and so new that they have no groups yet.
  public static boolean awaitsGroups(Overlay state, Namespace.Policy policy) {
    return !policy.sites().anywhere()
        && state.clusterMap().groups().stream()
            .noneMatch(group -> group.keeps(policy.replicas(), policy.sites()));
  }
}
