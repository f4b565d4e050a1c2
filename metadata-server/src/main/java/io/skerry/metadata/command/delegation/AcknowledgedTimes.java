package io.skerry.metadata.command.delegation;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Overlay;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The times that the holder of a write delegation reported to its applications when it queued a
/// change. They replace the time of the commit, so that committing does not look like a new change.
///
/// @param ctimeNanos the change time of the created or updated inode
/// @param directoryNanos for a creation, the modification and change time of the directory
public record AcknowledgedTimes(long ctimeNanos, long directoryNanos) {
  /// As long as a change survives an outage by default.
  private static final long MAX_AGE_NANOS = Duration.ofHours(1).toNanos();

  /// Later changes get a higher change time only if the clock is behind by less than a minute.
  private static final long MAX_LEAD_NANOS = Duration.ofSeconds(30).toNanos();

  /// Returns the times, limited to a window around the leader's clock.
  public AcknowledgedTimes near(long nowNanos) {
    long min = nowNanos - MAX_AGE_NANOS;
    long max = nowNanos + MAX_LEAD_NANOS;
    return new AcknowledgedTimes(
        Math.clamp(ctimeNanos, min, max), Math.clamp(directoryNanos, min, max));
  }

  /// @param created the ID of the inode that the command creates, or 0 for an update
  /// @param added the entries that the command has added; none if it was rejected
  void apply(Overlay changes, long created, List<Dentry> added) {
    if (created == 0) {
      for (Optional<Row> row : List.copyOf(changes.changed(Table.INODE).values())) {
        row.ifPresent(it -> changes.put(((Inode) it).withCtime(ctimeNanos)));
      }
    }
    for (Dentry entry : added) {
      changes.put(changes.get(entry.childKey()).orElseThrow().withCtime(ctimeNanos));
      Inode directory = changes.get(Inode.key(entry.namespace(), entry.parent())).orElseThrow();
      long atime = directory.times().atimeNanos();
      changes.put(directory.withTimes(new Inode.Times(atime, directoryNanos, directoryNanos)));
    }
  }
}
