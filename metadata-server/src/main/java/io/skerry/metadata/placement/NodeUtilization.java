package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;

/// Current and projected utilization of a storage node, in percent of its capacity.
///
/// @param bytes total size of the placement groups for which the node accepts writes
/// @param incomingBytes the part of `bytes` in groups that the node is still backfilling
record NodeUtilization(Node node, long bytes, long arriving) {
  /// Nodes at or above this utilization are rebalanced first.
  private static final double NEAR_FULL = 85;

  /// Rebalance threshold for nearly full nodes, in percentage points.
  private static final double NEAR_FULL_BAND = 2;

  /// Rebalancing leaves at least the capacity divided by this value free.
  private static final int ROOM_PARTS = 20;

  static final double POINTS = 100;

  /// Returns whether the node is up, accepts data and has reported its capacity.
  static boolean known(Node node) {
    return node.takesData() && node.up() && node.space().capacityBytes() > 0;
  }

  /// Returns the disk utilization that the node reports.
  static double used(Node node) {
    return POINTS - POINTS * node.space().freeBytes() / node.space().capacityBytes();
  }

  /// Returns the rebalance threshold, in percentage points, for a node at the given utilization.
  static double band(double used, double wanted) {
    return used >= NEAR_FULL ? Math.min(wanted, NEAR_FULL_BAND) : wanted;
  }

  int id() {
    return node.id();
  }

  long capacity() {
    return node.space().capacityBytes();
  }

  double used() {
    return used(node);
  }

  boolean nearlyFull() {
    return used() >= NEAR_FULL;
  }

  /// Returns the utilization implied by the node's placement groups.
  double share() {
    return points(bytes);
  }

  double points(long of) {
    return POINTS * of / capacity();
  }

  boolean hasRoomFor(long more) {
    return node.space().freeBytes() - arriving - more > capacity() / ROOM_PARTS;
  }
}
