package io.skerry.metadata.command.replication;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.SiteRules;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Creates the placement groups proposed by the planner. Outcome: their IDs.
///
/// @param memberships the node IDs of each placement group
/// @param sites their site constraint
public record AddPlacementGroups(List<List<Integer>> memberships, SiteReplicas sites)
    implements Command {
  public AddPlacementGroups {
    memberships = memberships.stream().map(List::copyOf).toList();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (SiteRules.isUnused(state, sites)) {
      return Outcome.done();
    }
    List<Long> ids = new ArrayList<>();
    for (List<Integer> members : memberships) {
      requireStorageNodes(state, members);
      if (isObsolete(state, members.size())) {
        continue;
      }
      int id = (int) state.next(Counter.Kind.PLACEMENT_GROUP, 0);
      state.put(new PlacementGroup(id, 1, members).constrainedTo(sites));
      ids.add((long) id);
    }
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }

  /// Whether groups of this size were planned just before [UpdateNamespace] made them unnecessary.
  private boolean isObsolete(Overlay state, int size) {
    List<Namespace> users = SiteRules.namespacesWith(state, sites);
    return size < NamespaceSetting.REPLICAS.defaultValue()
        && !users.isEmpty()
        && users.stream().allMatch(namespace -> namespace.policy().replicas() > size);
  }

  public static void requireStorageNodes(Overlay state, List<Integer> members)
      throws RejectedException {
    boolean valid =
        !members.isEmpty()
            && new TreeSet<>(members).size() == members.size()
            && members.stream().allMatch(node -> isStorageNode(state, node));
    if (!valid) {
      throw invalid(members + " are not distinct serving storage nodes");
    }
  }

  private static boolean isStorageNode(Overlay state, int node) {
    return state.get(Node.key(node)).filter(Node::acceptsData).isPresent();
  }
}
