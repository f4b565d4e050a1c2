package io.skerry.cli.file;

import io.skerry.cli.permission.ModeText;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.FileStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/// Formats file status as `ls -l` lines or as JSON.
final class StatusText {
  private static final DateTimeFormatter RECENT =
      DateTimeFormatter.ofPattern("MMM ppd HH:mm", Locale.ROOT).withZone(ZoneId.systemDefault());
  private static final DateTimeFormatter OLD =
      DateTimeFormatter.ofPattern("MMM ppd  yyyy", Locale.ROOT).withZone(ZoneId.systemDefault());
  private static final DateTimeFormatter FULL =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.nnnnnnnnn xx", Locale.ROOT)
          .withZone(ZoneId.systemDefault());
  private static final Duration HALF_YEAR = Duration.ofDays(182);

  private StatusText() {}

  /// Returns the columns of `ls -l` before the name: mode, links, owner, group, size and time.
  static List<String> columns(FileStatus status, boolean human) {
    return List.of(
        ModeText.symbolic(status) + (status.hasAcl() ? "+" : ""),
        Integer.toString(status.links()),
        status.owner(),
        status.group(),
        size(status, human),
        time(status.mtime(), Instant.now()));
  }

  /// Formats a time with nanoseconds and UTC offset, as `stat` does.
  static String fullTime(Instant time) {
    return FULL.format(time);
  }

  static String size(FileStatus status, boolean human) {
    return human ? Quantity.formatBytesRoundedUp(status.size()) : Long.toString(status.size());
  }

  private static String time(Instant time, Instant now) {
    boolean recent = time.isAfter(now.minus(HALF_YEAR)) && !time.isAfter(now.plusSeconds(60));
    return (recent ? RECENT : OLD).format(time);
  }
}
