package io.skerry.cli.admin.node;

import io.skerry.client.admin.ClusterDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// How full a storage node is, and whether data moves off it or to it for that.
public record NodeUse(ClusterDescription description, ClusterDescription.Node node) {
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    node.usedPercent().ifPresent(used -> lines.add(used + "% of its disk is used"));
    long off = count(group -> has(group, "moving"));
    long to = count(group -> has(group, "filling") && group.states().contains("moving"));
    if (off > 0) {
      lines.add(
          "%d placement groups move off it, to emptier nodes or more sites and racks"
              .formatted(off));
    }
    if (to > 0) {
      lines.add(
          "%d placement groups move to it: it is emptier than others, or spreads them"
              .formatted(to));
    }
    return lines;
  }

  private boolean has(ClusterDescription.PlacementGroup group, String state) {
    return group.state(node.id()).filter(state::equals).isPresent();
  }

  private long count(Predicate<ClusterDescription.PlacementGroup> which) {
    return description.placementGroups().stream().filter(which).count();
  }
}
