package io.skerry.proto.types;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats durations (`500ms`, `7d`) and sizes (`64MiB`). Thread-safe.
public final class Units {
  private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
  private static final List<String> TIME_UNITS = List.of("ms", "s", "m", "h", "d");
  private static final long[] UNIT_MILLIS = {1, 1_000, 60_000, 3_600_000, 86_400_000};
  private static final Pattern SIZE = Pattern.compile("(\\d*\\.?\\d+) ?(?:([KMGTPE])(?:I?B)?|B)?");
  private static final String SIZE_PREFIXES = "KMGTPE";

  private Units() {}

  /// Parses a whole number followed by `ms`, `s`, `m`, `h` or `d`.
  ///
  /// @throws IllegalArgumentException for any other text; the message shows the syntax
  public static Duration parseDuration(String text) {
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "not a duration: \"" + text + "\" (use a number and a unit: 500ms, 30s, 10m, 12h, 7d)");
    }
    return Duration.ofMillis(
        Long.parseLong(parts.group(1)) * UNIT_MILLIS[TIME_UNITS.indexOf(parts.group(2))]);
  }

  /// Formats a duration, truncated to milliseconds, in the largest unit that divides it.
  public static String formatDuration(Duration duration) {
    long millis = duration.toMillis();
    int unit = UNIT_MILLIS.length - 1;
    while (millis % UNIT_MILLIS[unit] != 0) {
      unit--;
    }
    return millis == 0 ? "0s" : millis / UNIT_MILLIS[unit] + TIME_UNITS.get(unit);
  }

  /// Formats a duration for a sentence, rounded down: 45 s, 90 min, 36 h, 12 days.
  public static String formatRoundedDuration(Duration duration) {
    if (duration.toDays() >= 2) {
      return duration.toDays() + " days";
    } else if (duration.toHours() >= 2) {
      return duration.toHours() + " h";
    }
    return duration.toMinutes() >= 2 ? duration.toMinutes() + " min" : duration.toSeconds() + " s";
  }

  /// Parses a size such as `4096`, `1.5M` or `2GiB`. Units are case-insensitive powers of 1024.
  ///
  /// @return the number of bytes, rounded down; never negative
  /// @throws IllegalArgumentException for any other text, or if the size does not fit a `long`
  public static long parseSize(String text) {
    Matcher parts = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    if (parts.matches()) {
      int shift = parts.group(2) == null ? 0 : 10 * (SIZE_PREFIXES.indexOf(parts.group(2)) + 1);
      BigInteger bytes =
          new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(1L << shift)).toBigInteger();
      if (bytes.bitLength() < Long.SIZE) {
        return bytes.longValue();
      }
    }
    throw new IllegalArgumentException(
        "not a size: \"" + text + "\" (use for example 4096, 64KiB, 1.5MiB, 2GiB)");
  }

  /// Formats a number of bytes exactly, in the largest unit that divides it.
  public static String formatSize(long bytes) {
    int unit = bytes == 0 ? 0 : Long.numberOfTrailingZeros(bytes) / 10;
    String count = Long.toString(bytes >> (10 * unit));
    return unit == 0 ? count : count + SIZE_PREFIXES.charAt(unit - 1) + "iB";
  }

  /// Formats a size for a sentence, rounded to the nearest value: 512 B, 1.5 KiB, 20 MiB.
  public static String formatRoundedSize(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    double value = bytes;
    int unit = -1;
    while (value >= 1024 && unit < SIZE_PREFIXES.length() - 1) {
      value /= 1024;
      unit++;
    }
    return String.format(
        Locale.ROOT, value < 9.95 ? "%.1f %ciB" : "%.0f %ciB", value, SIZE_PREFIXES.charAt(unit));
  }
}
