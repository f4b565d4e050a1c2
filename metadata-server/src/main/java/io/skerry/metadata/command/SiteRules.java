package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteCopies;

/// What follows when the contents of a namespace are bound to sites (ADR 0071).
final class SiteRules {
  private SiteRules() {}

  /// Refuses sites that cannot take their copies: most are misspelt, and would stay so for ever.
  static void requireNodes(Overlay state, SiteCopies sites) throws RejectedException {
    for (String site : sites.names()) {
      long there = nodesAt(state, site);
      if (there < sites.at(site)) {
        throw new RejectedException(
            ErrorCode.INVALID_ARGUMENT,
            "Site %s has %d storage nodes and needs %d, one for each copy; see skerry node list"
                .formatted(site, there, sites.at(site)));
      }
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
