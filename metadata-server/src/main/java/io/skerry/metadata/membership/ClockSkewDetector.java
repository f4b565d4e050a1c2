package io.skerry.metadata.membership;

import java.time.Duration;
import java.util.List;

/// Derives a reference time from the clocks of the metadata servers. The root group leader measures
/// skew against its own clock; if a majority disagrees with it, the leader's clock is considered
/// wrong.
public final class ClockSkewDetector {
  /// Skew above which `health` reports a problem. NTP keeps clocks within milliseconds.
  public static final Duration WARNING_SKEW = Duration.ofSeconds(10);

  /// A server with more skew should not be leader.
  static final Duration MAX_LEADER_SKEW = Duration.ofSeconds(30);

  private ClockSkewDetector() {}

  /// Returns how far the reference time is ahead of the leader's clock: the median of the known
  /// skews.
  ///
  /// @param skews known skews in milliseconds, including the leader's own zero
  /// @param voters total number of metadata servers
  static long referenceSkewMillis(List<Long> skews, int voters) {
    List<Long> sorted = skews.stream().sorted().toList();
    if (sorted.size() < voters / 2 + 1) {
      return 0; // too few to outvote the leader
    }
    long upper = sorted.get(sorted.size() / 2);
    long lower = sorted.get((sorted.size() - 1) / 2);
    return Math.abs(lower) <= Math.abs(upper) ? lower : upper;
  }

  /// Returns whether the absolute skew exceeds the limit.
  public static boolean exceeds(Duration limit, long differenceMillis) {
    return Math.abs(differenceMillis) > limit.toMillis();
  }

  /// Formats a skew, for example "1 h 4 min ahead".
  public static String format(long differenceMillis) {
    Duration skew = Duration.ofMillis(Math.abs(differenceMillis));
    String amount;
    if (skew.toHours() >= 48) {
      amount = skew.toDays() + " days";
    } else if (skew.toHours() >= 1) {
      amount = skew.toHours() + " h " + skew.toMinutesPart() + " min";
    } else if (skew.toMinutes() >= 2) {
      amount = skew.toMinutes() + " min " + skew.toSecondsPart() + " s";
    } else {
      amount = skew.toSeconds() + " s";
    }
    return amount + (differenceMillis > 0 ? " ahead" : " behind");
  }
}
