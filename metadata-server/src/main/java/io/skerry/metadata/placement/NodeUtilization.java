package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;

/// How full a storage node is, and will be, in points of percent of its capacity.
///
/// @param bytes of the groups that it writes
/// @param arriving of these, bytes of the groups that it is being filled for
record NodeUtilization(Node node, long bytes, long arriving) {
  /// A node that is fuller is relieved first.
  private static final double NEAR_FULL = 85;

  /// How much fuller than others such a node may be.
  private static final double NEAR_FULL_BAND = 2;

  /// A node is not filled beyond this part of its capacity that stays free.
  private static final int ROOM_PARTS = 20;

  static final double POINTS = 100;

  /// Whether a node takes part: it is up and says how large it is.
  static boolean known(Node node) {
    return node.takesData() && node.up() && node.space().capacityBytes() > 0;
  }

  /// What its disk says.
  static double used(Node node) {
    return POINTS - POINTS * node.space().freeBytes() / node.space().capacityBytes();
  }

  /// How much fuller than others a node may be that is used as much.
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

  /// What its groups fill.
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
