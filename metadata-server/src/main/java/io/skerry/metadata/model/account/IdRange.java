package io.skerry.metadata.model.account;

import io.skerry.proto.types.PosixId;

/// An inclusive range of unsigned uids.
public record IdRange(int first, int last) {
  public IdRange {
    if (last == PosixId.INVALID || Integer.compareUnsigned(last, first) < 0) {
      throw new IllegalArgumentException(
          Integer.toUnsignedString(first)
              + "-"
              + Integer.toUnsignedString(last)
              + " is not a valid ID range");
    }
  }

  public boolean contains(int id) {
    return Integer.compareUnsigned(first, id) <= 0 && Integer.compareUnsigned(id, last) <= 0;
  }
}
