package io.skerry.metadata.rules.version;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Chooses the versions that make room for newer ones, so that the rest grows sparser with age.
/// Content that was current for long, such as that of yesterday evening, outlasts any number of
/// quick saves.
final class VersionThinning {
  /// A lower count is too small to cover a period, and keeps the newest versions.
  static final int MIN_COUNT = 10;

  /// Added to every age, so that the saves of the last seconds do not outweigh those of past days.
  private static final double MIN_AGE_NANOS = Duration.ofHours(1).toNanos();

  private VersionThinning() {}

  /// Returns the indexes of the versions to delete. The newest half of the count stays, and so does
  /// the oldest version, which expires by age. A tenth goes at once, so that few saves pay for it.
  ///
  /// @param replacedNanos when each version became history, newest first; more than `count`
  static List<Integer> surplus(List<Long> replacedNanos, int count) {
    List<Integer> kept = new ArrayList<>(IntStream.range(0, replacedNanos.size()).boxed().toList());
    if (count < MIN_COUNT) {
      return kept.subList(count, kept.size());
    }
    List<Integer> surplus = new ArrayList<>();
    while (kept.size() > count + 1 - count / 10) {
      int cheapest =
          IntStream.range(count / 2, kept.size() - 1)
              .boxed()
              .min(
                  Comparator.comparingDouble(
                      i -> relativeGap(replacedNanos, kept.get(i), kept.get(i + 1))))
              .orElseThrow();
      surplus.add(kept.remove(/* index */ cheapest));
    }
    return surplus;
  }

  /// Returns the period for which a version stands, relative to its age.
  private static double relativeGap(List<Long> nanos, int version, int older) {
    return (nanos.get(version) - nanos.get(older))
        / (MIN_AGE_NANOS + nanos.getFirst() - nanos.get(version));
  }
}
