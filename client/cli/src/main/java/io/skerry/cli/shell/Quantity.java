package io.skerry.cli.shell;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Numbers of bytes and spans of time as people read and write them.
public final class Quantity {
  private static final String UNITS = "KMGTPE";
  private static final double UNIT = 1024;
  private static final String NO_LIMIT = "none";
  private static final Pattern TIME = Pattern.compile("(\\d{1,9})([smhd])");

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
    String upper = text.strip().toUpperCase(Locale.ROOT);
    String plain = upper.replaceFirst("(IB|B)$", "");
    int unit = plain.isEmpty() ? -1 : UNITS.indexOf(plain.charAt(plain.length() - 1));
    String digits = unit < 0 ? plain : plain.substring(0, plain.length() - 1);
    try {
      double value = new BigDecimal(digits).doubleValue() * Math.pow(UNIT, unit + 1.0);
      if (value < 0 || value > Long.MAX_VALUE) {
        throw new NumberFormatException(digits);
      }
      return (long) value;
    } catch (NumberFormatException e) {
      throw Failure.usage("not a size: \"" + text + "\" (use for example 10, 64K, 1.5M, 2G)");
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
      throw Failure.usage("a limit is more than 0; for none say \"" + NO_LIMIT + '"');
    }
    return limit;
  }

  /// Reads `90s`, `30m`, `12h`, `7d`.
  ///
  /// @throws Failure naming the text when it is none
  public static Duration duration(String text) {
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      throw Failure.usage("not a time: \"" + text + "\" (use for example 90s, 30m, 12h, 7d)");
    }
    long count = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "s" -> Duration.ofSeconds(count);
      case "m" -> Duration.ofMinutes(count);
      case "h" -> Duration.ofHours(count);
      default -> Duration.ofDays(count);
    };
  }

  /// As {@link #duration} reads it.
  public static String ofDuration(Duration time) {
    long seconds = time.toSeconds();
    if (seconds % 86_400 == 0) {
      return time.toDays() + "d";
    }
    if (seconds % 3_600 == 0) {
      return time.toHours() + "h";
    }
    return seconds % 60 == 0 ? time.toMinutes() + "m" : seconds + "s";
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
