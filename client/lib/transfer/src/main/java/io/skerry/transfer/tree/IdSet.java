package io.skerry.transfer.tree;

import java.util.HashMap;
import java.util.Map;

/// A sparse bitmap of IDs. Sequentially allocated IDs take about one byte each. Not thread-safe.
public final class IdSet {
  private final Map<Long, Long> words = new HashMap<>();

  /// Adds an ID and returns whether it was absent.
  public boolean add(long id) {
    boolean absent = !contains(id);
    words.merge(id / Long.SIZE, bit(id), (a, b) -> a | b);
    return absent;
  }

  public boolean contains(long id) {
    return (words.getOrDefault(id / Long.SIZE, 0L) & bit(id)) != 0;
  }

  public boolean isEmpty() {
    return words.isEmpty();
  }

  private static long bit(long id) {
    return 1L << (id % Long.SIZE);
  }
}
