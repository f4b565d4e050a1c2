package io.skerry.metadata.command;

import io.skerry.metadata.model.BoundCoding;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.SiteCopies;
import java.util.List;

/// Binds contents to other sites, or to other numbers of copies there; repair then moves them, and
/// their fragments (ADR 0078, 0143). Outcome: the id of the first namespace.
///
/// @param names all namespaces that have the same sites now: they share placement groups
/// @param minCopies that a write waits for; 0: as before
public record SetSites(Caller caller, List<String> names, SiteCopies sites, int minCopies)
    implements Command {
  public SetSites {
    names = List.copyOf(names);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    FormatLevels.require(state, FormatLevel.THIRD, "A change of sites");
    int copies = sites.ofCopies().size();
    if (names.isEmpty() || copies < 1 || copies > CreateNamespace.COPIES_MAX) {
      throw invalid(
          "Name a namespace, and sites for 1 to %d copies".formatted(CreateNamespace.COPIES_MAX));
    }
    Namespace first = Namespaces.named(state, names.getFirst());
    SiteCopies before = first.policy().sites();
    List<Namespace> sharing = sharing(state, before);
    SiteRules.requireNodes(state, sites, "copy");
    if (!sites.equals(before) && !SiteRules.boundTo(state, sites).isEmpty()) {
      throw invalid(
          "Another namespace is bound to "
              + sites
              + "; its contents would mix with those that move");
    }
    for (Namespace namespace : sharing) {
      int awaited = minCopies == 0 ? namespace.policy().minCopies() : minCopies;
      if (awaited < 1 || awaited > copies) {
        throw invalid(
            "A write cannot wait for %d of %d copies: name --min-copies"
                .formatted(awaited, copies));
      }
      Namespace changed = namespace.withSites(sites, awaited);
      SiteRules.requireKept(state, changed.policy());
      state.put(changed);
    }
    moveGroups(state, before);
    MapVersions.bump(state);
    return Outcome.done((long) first.id());
  }

  private void moveGroups(Overlay state, SiteCopies before) throws RejectedException {
    List<PlacementGroup> groups =
        state.scan(PlacementGroup.all(), Integer.MAX_VALUE).stream()
            .filter(group -> group.sitesOfContents().equals(before))
            .toList();
    for (BoundCoding old :
        groups.stream().flatMap(group -> group.bound().stream()).distinct().toList()) {
      SiteRules.requireNodes(state, new BoundCoding(old.coding(), sites).shares(), "fragment");
    }
    groups.stream()
        .filter(group -> !group.striped())
        .forEach(group -> state.put(group.movedTo(sites)));
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      BoundCoding next = new BoundCoding(stripe.getFirst().bound().orElseThrow().coding(), sites);
      Stripes.movedTo(stripe, next, node -> SiteRules.siteOf(state, node)).forEach(state::put);
    }
  }

  /// Nothing moves that was not named.
  private List<Namespace> sharing(Overlay state, SiteCopies before) throws RejectedException {
    if (before.anywhere()) {
      throw invalid("Its contents may lie anywhere; copy them to a namespace that has --sites");
    }
    List<Namespace> sharing = SiteRules.boundTo(state, before);
    List<String> all = sharing.stream().map(Namespace::name).toList();
    if (!all.containsAll(names) || !names.containsAll(all)) {
      throw invalid(
          "Namespaces at %s move together; name exactly these: %s"
              .formatted(before, String.join(",", all)));
    }
    return sharing;
  }

  private static RejectedException invalid(String why) {
    return new RejectedException(ErrorCode.INVALID_ARGUMENT, why);
  }
}
