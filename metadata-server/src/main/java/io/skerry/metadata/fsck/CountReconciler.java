package io.skerry.metadata.fsck;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Compares recorded and actual counts for any number of keys in bounded memory. The first pass
/// keeps only one checksum per hash bucket. If any bucket is unbalanced, a second pass totals its
/// keys individually.
final class CountReconciler {
  private static final int BUCKETS = 1 << 13;

  /// Maximum number of keys tracked in the second pass. Mismatches beyond it are not reported.
  private static final int MAX_TRACKED = 20_000;

  private static final long MIX = 0x9e3779b97f4a7c15L;

  private final long[] sums = new long[BUCKETS];
  private final SortedSet<Integer> unbalanced = new TreeSet<>();
  private final Map<CheckedCount.Key, long[]> tracked = new LinkedHashMap<>();
  private boolean secondPass;

  /// Adds to the count that the metadata records.
  void addRecorded(CheckedCount.Key key, long amount) {
    add(key, 0, amount);
  }

  /// Adds to the count derived from the referencing rows.
  void addActual(CheckedCount.Key key, long amount) {
    add(key, 1, amount);
  }

  private void add(CheckedCount.Key key, int side, long amount) {
    long hash = hashOf(key);
    int bucket = (int) (hash >>> 51);
    if (!secondPass) {
      // An odd per-key weight keeps two errors from canceling each other out.
      sums[bucket] += (side == 0 ? amount : -amount) * (hash | 1);
    } else if (unbalanced.contains(bucket)
        && (tracked.size() < MAX_TRACKED || tracked.containsKey(key))) {
      tracked.computeIfAbsent(key, any -> new long[2])[side] += amount;
    }
  }

  private static long hashOf(CheckedCount.Key key) {
    long hash = (key.high() + key.count().name().hashCode()) * MIX;
    hash = (hash ^ hash >>> 29 ^ key.low()) * MIX;
    return (hash ^ hash >>> 32) * MIX;
  }

  /// Ends the first pass.
  ///
  /// @return whether all buckets balance; if not, the caller must add all counts again
  boolean finishFirstPass() {
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      if (sums[bucket] != 0) {
        unbalanced.add(bucket);
      }
    }
    secondPass = true;
    return unbalanced.isEmpty();
  }

  /// Receives a key whose recorded and actual counts differ.
  interface MismatchConsumer {
    void accept(CheckedCount.Key key, long recorded, long actual);
  }

  /// Reports the mismatches found in the second pass.
  void forEachMismatch(MismatchConsumer consumer) {
    tracked.forEach((key, sides) -> {
      if (sides[0] != sides[1]) {
        consumer.accept(key, sides[0], sides[1]);
      }
    });
  }
}
