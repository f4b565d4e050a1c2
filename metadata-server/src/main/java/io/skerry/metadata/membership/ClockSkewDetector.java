package io.skerry.metadata.membership;

import java.time.Duration;
import java.util.List;

/// Derives a reference time from the clocks of the metadata servers. The root group leader measures
/// skew against its own clock; if a majority disagrees with it, the leader's clock is considered
/// wrong.
public final class ClockSkewDetector {
  /// Skew above which `health` reports a problem. NTP keeps clocks within milliseconds.
  public static final Duration NOTABLE = Duration.ofSeconds(10);

  /// A server with more skew should not be leader.
  static final Duration UNFIT = Duration.ofSeconds(30);

  private ClockSkewDetector() {}

  /// Returns how far the reference time is ahead of the leader's clock: the median of the known
  /// skews.
  ///
  /// @param skews known skews in milliseconds, including the leader's own zero
  /// @param voters total number of metadata servers
  static long rightMillis(List<Long> skews, int voters) {
    List<Long> sorted = skews.stream().sorted().toList();
    if (sorted.size() < voters / 2 + 1) {
      return 0; // too few to outvote the leader
    }
    long upper = sorted.get(sorted.size() / 2);
    long lower = sorted.get((sorted.size() - 1) / 2);
    return Math.abs(lower) <= Math.abs(upper) ? lower : upper;
  }

  /// Returns whether the absolute skew exceeds the limit.
  public static boolean beyond(Duration limit, long differenceMillis) {
    return Math.abs(differenceMillis) > limit.toMillis();
  }

  /// Formats a skew, for example "1 h 4 min ahead".
  public static String words(long differenceMillis) {
    Duration by = Duration.ofMillis(Math.abs(differenceMillis));
    String amount;
    if (by.toHours() >= 48) {
      amount = by.toDays() + " days";
    } else if (by.toHours() >= 1) {
      amount = by.toHours() + " h " + by.toMinutesPart() + " min";
    } else if (by.toMinutes() >= 2) {
      amount = by.toMinutes() + " min " + by.toSecondsPart() + " s";
    } else {
      amount = by.toSeconds() + " s";
    }
    return amount + (differenceMillis > 0 ? " ahead" : " behind");
  }
}
