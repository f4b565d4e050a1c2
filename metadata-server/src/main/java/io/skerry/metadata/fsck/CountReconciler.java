package io.skerry.metadata.fsck;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Compares two sums for each of any number of things, in bounded memory: what rows say of
/// themselves, and what others say of them. At first only sums over many things are kept. Those
/// that do not come out even are added up again, thing by thing.
final class CountReconciler {
  private static final int BUCKETS = 1 << 13;

  /// Things that are told apart; of more that are wrong some are not named.
  private static final int MAX_NAMED = 20_000;

  private static final long MIX = 0x9e3779b97f4a7c15L;

  private final long[] sums = new long[BUCKETS];
  private final SortedSet<Integer> uneven = new TreeSet<>();
  private final Map<CheckedCount.Thing, long[]> named = new LinkedHashMap<>();
  private boolean again;

  /// What a thing says of itself.
  void says(CheckedCount.Thing thing, long amount) {
    add(thing, 0, amount);
  }

  /// What is found of it elsewhere.
  void found(CheckedCount.Thing thing, long amount) {
    add(thing, 1, amount);
  }

  private void add(CheckedCount.Thing thing, int side, long amount) {
    long hash = mixed(thing);
    int bucket = (int) (hash >>> 51);
    if (!again) {
      // Times an odd number of its own, so that two things that are wrong do not make up for it.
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

  /// Ends the first time.
  ///
  /// @return whether everything comes out even; else all has to be added once more
  boolean even() {
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      if (sums[bucket] != 0) {
        uneven.add(bucket);
      }
    }
    again = true;
    return uneven.isEmpty();
  }

  /// Takes a thing that says one sum of itself while another was found.
  interface Difference {
    void take(CheckedCount.Thing thing, long says, long found);
  }

  /// What the second time has shown.
  void differences(Difference to) {
    named.forEach(
        (thing, sides) -> {
          if (sides[0] != sides[1]) {
            to.take(thing, sides[0], sides[1]);
          }
        });
  }
}
