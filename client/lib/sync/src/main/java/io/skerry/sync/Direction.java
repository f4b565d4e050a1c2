package io.skerry.sync;

/// Which changes are propagated. Changes in the other direction are neither copied nor undone.
public enum Direction {
  BOTH,
  /// Only the remote side is modified.
  UP,
  /// Only the local side is modified.
  DOWN;

  /// Returns whether `side` may be modified.
  public boolean modifies(Side side) {
    return this == BOTH || (this == UP) == (side == Side.REMOTE);
  }
}
