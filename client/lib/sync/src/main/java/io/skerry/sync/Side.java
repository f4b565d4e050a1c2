package io.skerry.sync;

/// One of the two endpoints of a pair.
public enum Side {
  LOCAL,
  /// The shared side, whose version keeps the name in a conflict by default.
  REMOTE;

  /// Returns the opposite side.
  public Side other() {
    return this == LOCAL ? REMOTE : LOCAL;
  }
}
