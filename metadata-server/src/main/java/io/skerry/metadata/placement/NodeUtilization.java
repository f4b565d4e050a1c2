package io.skerry.metadata.placement;

import io.skerry.metadata.model.cluster.Node;

/// Current and projected utilization of a storage node, in percent of its capacity.
///
/// @param bytes total size of the placement groups for which the node accepts writes
/// @param incomingBytes the part of `bytes` in groups that the node is still backfilling
record NodeUtilization(Node node, long bytes, long incomingBytes) {
  /// Nodes at or above this utilization are rebalanced first.
  private static final double NEAR_FULL_PERCENT = 85;

  /// Rebalance threshold for nearly full nodes, in percentage points.
  private static final double NEAR_FULL_THRESHOLD = 2;

  /// Rebalancing leaves at least the capacity divided by this value free.
  private static final int MIN_FREE_DIVISOR = 20;

  static final double PERCENT = 100;

  /// Returns whether the node is up, accepts data and has reported its capacity.
  static boolean isEligible(Node node) {
    return node.acceptsData() && node.up() && node.space().capacityBytes() > 0;
  }

  /// Returns the disk utilization that the node reports.
  static double usedPercent(Node node) {
    return PERCENT - PERCENT * node.space().freeBytes() / node.space().capacityBytes();
  }

  /// Returns the rebalance threshold, in percentage points, for a node at the given utilization.
  static double threshold(double usedPercent, double configured) {
    return usedPercent >= NEAR_FULL_PERCENT
        ? Math.min(configured, NEAR_FULL_THRESHOLD)
        : configured;
  }

  int id() {
    return node.id();
  }

  long capacity() {
    return node.space().capacityBytes();
  }

  double usedPercent() {
    return usedPercent(node);
  }

  boolean isNearlyFull() {
    return usedPercent() >= NEAR_FULL_PERCENT;
  }

  /// Returns the utilization implied by the node's placement groups.
  double assignedPercent() {
    return toPercent(bytes);
  }

  double toPercent(long size) {
    return PERCENT * size / capacity();
  }

  boolean hasSpaceFor(long additionalBytes) {
    return node.space().freeBytes() - incomingBytes - additionalBytes
        > capacity() / MIN_FREE_DIVISOR;
  }
}
