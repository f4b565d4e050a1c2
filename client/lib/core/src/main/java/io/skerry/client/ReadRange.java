package io.skerry.client;

import java.nio.ByteBuffer;

/// One range of a vectored read.
///
/// @param position byte offset in the file
/// @param target a writable heap buffer, filled from its position to its limit; the read advances
///   its position
public record ReadRange(long position, ByteBuffer target) {
  /// @throws IllegalArgumentException if the position is negative, or the target has no array
  public ReadRange {
    if (position < 0) {
      throw new IllegalArgumentException("negative position: " + position);
    }
    if (!target.hasArray()) {
      throw new IllegalArgumentException("target must be a writable heap buffer");
    }
  }
}
