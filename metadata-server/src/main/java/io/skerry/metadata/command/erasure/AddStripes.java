package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Creates the stripes proposed by the planner, with one placement group per node. Outcome: the
/// placement group IDs.
///
/// @param memberships the node IDs of each stripe
/// @param constraint if present, each placement group is constrained to its node's site
public record AddStripes(List<List<Integer>> memberships, Optional<SiteErasureCoding> constraint)
    implements Command {
  public AddStripes {
    memberships = memberships.stream().map(List::copyOf).toList();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (constraint.isPresent() && SiteRules.isUnused(state, constraint.get().sites())) {
      return Outcome.done();
    }
    List<Long> ids = new ArrayList<>();
    for (List<Integer> members : memberships) {
      AddPlacementGroups.requireStorageNodes(state, members);
      int stripe = 0;
      for (int node : members) {
        int id = (int) state.next(Counter.Kind.PLACEMENT_GROUP, 0);
        stripe = stripe == 0 ? id : stripe;
        PlacementGroup group = new PlacementGroup(id, 1, List.of(node)).in(stripe);
        state.put(
            constraint
                .map(it -> group.constrainedTo(SiteRules.siteOf(state, node), it))
                .orElse(group));
        ids.add((long) id);
      }
    }
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }
}
