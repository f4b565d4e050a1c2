package io.skerry.cli.shell;

import io.skerry.proto.types.Units;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;

/// Parses and formats human-readable sizes and durations.
public final class Quantity {
  private static final double UNIT = 1024;
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .optionalStart()
          .appendPattern("['T'][ ]")
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .appendPattern("[ ][XXXXX][XX]")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private Quantity() {}

  /// Formats a size rounded to the nearest value: 0, 512, 1.5K, 20M.
  public static String formatBytes(long bytes) {
    return formatSize(bytes).replace(" ", "").replace("i", "").replace("B", "");
  }

  /// Formats a size for a sentence: 512 B, 1.5 KiB, 20 MiB.
  public static String formatSize(long bytes) {
    return Units.formatRoundedSize(bytes);
  }

  /// Formats a size rounded up, as `ls -h`, `du -h` and `df -h` do: 1025 is 1.1K.
  public static String formatBytesRoundedUp(long bytes) {
    double unit = 1;
    while (bytes / unit >= UNIT) {
      unit *= UNIT;
    }
    int steps = bytes / unit < 10 ? 10 : 1;
    return formatBytes((long) (Math.ceil(bytes / unit * steps) / steps * unit));
  }

  /// Formats a size rounded up, in KiB or as [#formatBytesRoundedUp] does.
  public static String formatUsage(long bytes, boolean human) {
    return human ? formatBytesRoundedUp(bytes) : Long.toString(Math.ceilDiv(bytes, (long) UNIT));
  }

  /// Parses a size such as `10`, `4K`, `1.5M` or `2GiB`.
  ///
  /// @throws CommandException if the text is invalid
  public static long parseBytes(String text) {
    try {
      return Units.parseSize(text);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Parses a duration such as `90s`, `30m`, `12h` or `7d`.
  ///
  /// @throws CommandException if the text is invalid or not a whole number of seconds
  public static Duration parseDuration(String text) {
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

  /// Parses an ISO 8601 date or time, local unless it has an offset, or `@` and Unix seconds.
  ///
  /// @throws CommandException if the text is invalid
  public static Instant parseTime(String text) {
    try {
      if (text.matches("@-?[0-9]+([.][0-9]{1,9})?")) {
        return Instant.EPOCH.plus(Duration.parse("PT" + text.substring(1) + "S"));
      }
      TemporalAccessor parsed =
          TIME.parseBest(text, OffsetDateTime::from, LocalDateTime::from, LocalDate::from);
      return switch (parsed) {
        case OffsetDateTime offset -> offset.toInstant();
        case LocalDateTime local -> local.atZone(ZoneId.systemDefault()).toInstant();
        case LocalDate day -> day.atStartOfDay(ZoneId.systemDefault()).toInstant();
        default -> throw new DateTimeException(text);
      };
    } catch (DateTimeException | ArithmeticException e) {
      throw CommandException.usage(
          "invalid time: \"" + text + "\" (example: 2026-01-31T12:00:00Z)");
    }
  }

  /// Like [#parseTime], and also accepts an age such as `12h`.
  public static Instant parseTimeOrAge(String text) {
    if (text.matches("[0-9].*[a-y]")) {
      return Instant.now().minus(parseDuration(text));
    }
    try {
      return parseTime(text);
    } catch (CommandException e) {
      throw CommandException.usage(
          "invalid time: \"" + text + "\" (examples: 2h, 2026-01-31, '2026-01-31 12:00')");
    }
  }

  /// Formats a duration in the syntax of [#parseDuration].
  public static String formatDuration(Duration time) {
    return Units.formatDuration(Duration.ofSeconds(time.toSeconds()));
  }

  /// Formats seconds with a precision that suits the magnitude: 0.08 s, 2.4 s, 31 s.
  public static String formatSeconds(double seconds) {
    if (seconds < 1) {
      return String.format(Locale.ROOT, "%.2f s", seconds);
    }
    return seconds < 10
        ? String.format(Locale.ROOT, "%.1f s", seconds)
        : String.format(Locale.ROOT, "%.0f s", seconds);
  }
}
