package io.skerry.sync.internal.state;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;

/// A change whose outcome is not yet in the base. It is stored before the change is attempted.
///
/// @param expected the target's entry before the change
/// @param source the entry that is being copied, with its digest if known; ABSENT for a removal
/// @param movedTo the destination if the change is a rename; otherwise empty
public record Intent(String path, Side target, Entry expected, Entry source, String movedTo) {
  /// Creates the intent of a change other than a rename.
  public Intent(String path, Side target, Entry expected, Entry source) {
    this(path, target, expected, source, "");
  }

  /// Returns whether the change is a rename.
  public boolean isMove() {
    return !movedTo.isEmpty();
  }
}
