package io.skerry.sync.internal.plan;

import io.skerry.sync.Side;

/// A rename on one side that is to be repeated on `target` and in the base.
public record Move(Side target, Item from, Item to) {
  /// Returns whether the target has made the same rename, so that only the base changes.
  public boolean isDone() {
    return !to.on(target).isAbsent();
  }
}
