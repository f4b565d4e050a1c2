package io.skerry.proto.types;

/// The state of a storage node's membership in a placement group.
public enum PlacementState implements Labeled {
  /// Stores the chunks of the group and accepts new ones.
  FULL,
  /// Is receiving the existing chunks, and accepts new ones.
  BACKFILLING,
  /// Healthy, but being replaced for rebalancing. Otherwise like [#LEAVING].
  MOVING,
  /// Being replaced: still serves reads but accepts no new chunks.
  LEAVING,
  /// Replaced. Its replicas are deleted once enough other members store the chunks.
  SURPLUS;

  @Override
  public String toString() {
    return label();
  }
}
