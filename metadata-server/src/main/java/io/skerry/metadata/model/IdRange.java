package io.skerry.metadata.model;

/// An inclusive range of uids.
public record IdRange(int first, int last) {
  public IdRange {
    if (first < 0 || last < first) {
      throw new IllegalArgumentException(first + "-" + last + " is not a valid ID range");
    }
  }

  public boolean contains(int id) {
    return first <= id && id <= last;
  }
}
