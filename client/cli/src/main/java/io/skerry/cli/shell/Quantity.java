package io.skerry.cli.shell;

import io.skerry.proto.types.Units;
import java.time.Duration;
import java.util.Locale;

/// Numbers of bytes and spans of time as people read and write them.
public final class Quantity {
  private static final String UNITS = "KMGTPE";
  private static final double UNIT = 1024;
  private static final String NO_LIMIT = "none";

  private Quantity() {}

  /// As `ls -h` prints it: 0, 512, 1.5K, 20M.
  public static String ofBytes(long bytes) {
    if (bytes < UNIT) {
      return Long.toString(bytes);
    }
    double value = bytes;
    int unit = -1;
    while (value >= UNIT && unit < UNITS.length() - 1) {
      value /= UNIT;
      unit++;
    }
    return value < 9.95
        ? String.format(Locale.ROOT, "%.1f%c", value, UNITS.charAt(unit))
        : String.format(Locale.ROOT, "%.0f%c", value, UNITS.charAt(unit));
  }

  /// Reads `10`, `4K`, `1.5M`, `2GiB`.
  ///
  /// @throws Failure naming the text when it is none
  public static long bytes(String text) {
    try {
      return Units.parseSize(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Reads a limit like {@link #bytes} does, or `none`, which is 0.
  ///
  /// @throws Failure naming the text when it is neither
  public static long limit(String text) {
    if (text.equals(NO_LIMIT)) {
      return 0;
    }
    long limit = bytes(text);
    if (limit == 0) {
      throw CommandException.usage("a limit is more than 0; for none say \"" + NO_LIMIT + '"');
    }
    return limit;
  }

  /// Reads `90s`, `30m`, `12h`, `7d`.
  ///
  /// @throws Failure naming the text when it is none
  public static Duration duration(String text) {
    Duration duration;
    try {
      duration = Units.parseDuration(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
    if (duration.toMillisPart() != 0) {
      throw CommandException.usage("this duration must be a whole number of seconds, not " + text);
    }
    return duration;
  }

  /// As {@link #duration} reads it.
  public static String ofDuration(Duration time) {
    return Units.formatDuration(time.withNanos(0));
  }

  /// Seconds with as many digits as help: 0.08 s, 2.4 s, 31 s.
  public static String seconds(double seconds) {
    if (seconds < 1) {
      return String.format(Locale.ROOT, "%.2f s", seconds);
    }
    return seconds < 10
        ? String.format(Locale.ROOT, "%.1f s", seconds)
        : String.format(Locale.ROOT, "%.0f s", seconds);
  }
}
