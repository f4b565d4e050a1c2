package io.skerry.metadata.placement;

import io.skerry.metadata.model.cluster.Node;
import java.util.List;

/// Computes the target number of placement groups for a node. Nodes below the average capacity get
/// proportionally fewer, because new chunks are distributed by placement group.
///
/// The minimum, half the target, keeps group creation and rebalancing from undoing each other: a
/// node below it gets new groups, and rebalancing never takes a node below it.
record GroupShare(double averageBytes, int groupsPerNode) {
  static GroupShare of(List<Node> nodes, int groupsPerNode) {
    double average =
        nodes.stream()
            .filter(Node::acceptsData)
            .mapToLong(node -> node.space().capacityBytes())
            .average()
            .orElse(0);
    return new GroupShare(average, groupsPerNode);
  }

  int target(Node node) {
    long capacity = node.space().capacityBytes();
    if (capacity >= averageBytes) {
      return groupsPerNode;
    }
    return (int) Math.max(1, Math.round(groupsPerNode * (capacity / averageBytes)));
  }

  int minimum(Node node) {
    return (target(node) + 1) / 2;
  }
}
