package io.skerry.metadata.model.account;

import io.skerry.proto.types.PosixId;
import java.util.Optional;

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

  /// Returns the IDs that are in both ranges.
  public Optional<IdRange> overlap(IdRange other) {
    int from = contains(other.first) ? other.first : first;
    int to = contains(other.last) ? other.last : last;
    return other.contains(from) && other.contains(to)
        ? Optional.of(new IdRange(from, to))
        : Optional.empty();
  }
}
