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
  private static final int MAX_NAMED = 20_000;

  private static final long MIX = 0x9e3779b97f4a7c15L;

  private final long[] sums = new long[BUCKETS];
  private final SortedSet<Integer> uneven = new TreeSet<>();
  private final Map<CheckedCount.Thing, long[]> named = new LinkedHashMap<>();
  private boolean again;

  /// Adds to the count that the metadata records.
  void says(CheckedCount.Thing thing, long amount) {
    add(thing, 0, amount);
  }

  /// Adds to the count derived from the referencing rows.
  void found(CheckedCount.Thing thing, long amount) {
    add(thing, 1, amount);
  }

  private void add(CheckedCount.Thing thing, int side, long amount) {
    long hash = mixed(thing);
    int bucket = (int) (hash >>> 51);
    if (!again) {
      // An odd per-key weight keeps two errors from canceling each other out.
      sums[bucket] += (side == 0 ? amount : -amount) * (hash | 1);
    } else if (uneven.contains(bucket) && (named.size() < MAX_NAMED || named.containsKey(thing))) {
      named.computeIfAbsent(thing, any -> new long[2])[side] += amount;
    }
  }

  private static long mixed(CheckedCount.Thing thing) {
    long hash = (thing.high() + thing.count().name().hashCode()) * MIX;
    hash = (hash ^ hash >>> 29 ^ thing.low()) * MIX;
    return (hash ^ hash >>> 32) * MIX;
  }

  /// Ends the first pass.
  ///
  /// @return whether all buckets balance; if not, the caller must add all counts again
  boolean even() {
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      if (sums[bucket] != 0) {
        uneven.add(bucket);
      }
    }
    again = true;
    return uneven.isEmpty();
  }

  /// Receives a key whose recorded and actual counts differ.
  interface Difference {
    void take(CheckedCount.Thing thing, long says, long found);
  }

  /// Reports the mismatches found in the second pass.
  void differences(Difference to) {
    named.forEach(
        (thing, sides) -> {
          if (sides[0] != sides[1]) {
            to.take(thing, sides[0], sides[1]);
          }
        });
  }
}
