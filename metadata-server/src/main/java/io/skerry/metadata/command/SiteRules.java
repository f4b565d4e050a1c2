package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteCopies;
import java.util.List;

/// What follows when the contents of a namespace are bound to sites (ADR 0071).
final class SiteRules {
  private SiteRules() {}

  /// Refuses sites that cannot take their copies: most are misspelt.
  static void requireNodes(Overlay state, SiteCopies sites) throws RejectedException {
    for (String site : sites.names()) {
      long there = nodesAt(state, site);
      if (there < sites.at(site)) {
        throw new RejectedException(
            ErrorCode.INVALID_ARGUMENT,
            ("Site %s has %d storage nodes that take data and needs %d, one for each copy; see"
                    + " skerry node list")
                .formatted(site, there, sites.at(site)));
      }
    }
  }

  /// The namespaces that have these sites, and so share placement groups.
  static List<Namespace> boundTo(Overlay state, SiteCopies sites) {
    return state.scan(Namespace.all(), Integer.MAX_VALUE).stream()
        .filter(namespace -> namespace.policy().sites().equals(sites))
        .toList();
  }

  /// Refuses sites whose placement groups still write to their former ones.
  static void requireArrived(Overlay state, SiteCopies sites) throws RejectedException {
    boolean arrived =
        state.clusterMap().groups().stream()
            .filter(group -> group.sites().equals(sites))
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
  static long nodesAt(Overlay state, String site) {
    return state.clusterMap().nodes().stream()
        .filter(node -> node.takesData() && node.place().site().equals(site))
        .count();
  }

  /// Refuses ways of keeping contents that would take them to other sites.
  static void requireKept(Namespace.Policy policy) throws RejectedException {
    if (!policy.sites().anywhere() && (policy.inlineBytes() > 0 || policy.coding().isPresent())) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "Contents that are bound to sites (%s) cannot be kept %s: those may lie at any site"
              .formatted(
                  policy.sites(),
                  policy.coding().isPresent() ? "in fragments" : "with the metadata"));
    }
  }

  /// Whether the namespace is the first with its sites, and so new that they have no groups yet.
  static boolean awaitsGroups(Overlay state, Namespace.Policy policy) {
    return !policy.sites().anywhere()
        && state.clusterMap().groups().stream()
            .noneMatch(group -> group.keeps(policy.copies(), policy.sites()));
  }
}
