package io.skerry.metadata.command.snapshot;

import io.skerry.metadata.model.history.Snapshot;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.Name;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Stream;

/// The intervals of scheduled snapshots. Each period, in UTC, has one snapshot name, so a new
/// leader or a clock that was set back cannot take a second snapshot for it.
enum SnapshotSchedule {
  HOURLY,
  DAILY,
  WEEKLY;

  private static final DateTimeFormatter HOUR = DateTimeFormatter.ofPattern("uuuu-MM-dd-HH'00'");

  /// Returns the value of `Snapshot.schedule`.
  String tag() {
    return name().toLowerCase(Locale.ROOT);
  }

  static boolean isScheduled(Snapshot snapshot) {
    return Stream.of(values()).anyMatch(it -> it.tag().equals(snapshot.schedule()));
  }

  String namePrefix() {
    return "auto-" + tag() + '-';
  }

  /// Returns the name for the period that contains a time, given in nanoseconds since the epoch.
  Name nameAt(long nanos) {
    OffsetDateTime time = Instant.EPOCH.plusNanos(nanos).atOffset(ZoneOffset.UTC);
    String period =
        switch (this) {
          case HOURLY -> HOUR.format(time);
          case DAILY -> time.toLocalDate().toString();
          case WEEKLY -> time.toLocalDate().with(DayOfWeek.MONDAY).toString();
        };
    return new Name(namePrefix() + period);
  }

  int retainedCount(HistoryPolicy policy) {
    return switch (this) {
      case HOURLY -> policy.hourly();
      case DAILY -> policy.daily();
      case WEEKLY -> policy.weekly();
    };
  }
}
