package io.skerry.metadata.command;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Adds replica sets or stripes that the planner proposed. Outcome: ids of the new placement
/// groups.
///
/// @param memberships node ids of each
/// @param striped whether each becomes a stripe: a placement group for every node
/// @param sites that replica sets are bound to
public record AddPlacementGroups(List<List<Integer>> memberships, boolean striped, SiteCopies sites)
    implements Command {
  public AddPlacementGroups {
    memberships = memberships.stream().map(List::copyOf).toList();
  }

  /// Of nodes at any sites.
  public AddPlacementGroups(List<List<Integer>> memberships, boolean striped) {
    this(memberships, striped, SiteCopies.ANYWHERE);
  }

  /// Replica sets.
  public AddPlacementGroups(List<List<Integer>> memberships) {
    this(memberships, /* striped= */ false);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    if (!sites.anywhere() && SiteRules.boundTo(state, sites).isEmpty()) {
      return Outcome.done(); // planned before the sites were changed
    }
    List<Long> ids = new ArrayList<>();
    for (List<Integer> members : memberships) {
      requireStorageNodes(state, members);
      if (striped) {
        addStripe(state, members, ids);
      } else {
        int id = (int) state.next(Counter.Kind.PLACEMENT_GROUP, 0);
        state.put(new PlacementGroup(id, 1, members).at(sites));
        ids.add((long) id);
      }
    }
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }

  private static void addStripe(Overlay state, List<Integer> members, List<Long> ids) {
    int stripe = 0;
    for (int node : members) {
      int id = (int) state.next(Counter.Kind.PLACEMENT_GROUP, 0);
      stripe = stripe == 0 ? id : stripe;
      state.put(new PlacementGroup(id, 1, List.of(node)).in(stripe));
      ids.add((long) id);
    }
  }

  private static void requireStorageNodes(Overlay state, List<Integer> members)
      throws RejectedException {
    boolean fit =
        !members.isEmpty()
            && new TreeSet<>(members).size() == members.size()
            && members.stream().allMatch(node -> isStorageNode(state, node));
    if (!fit) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT, members + " are not different storage nodes");
    }
  }

  private static boolean isStorageNode(Overlay state, int node) {
    return state.get(Node.key(node)).filter(Node::takesData).isPresent();
  }
}
