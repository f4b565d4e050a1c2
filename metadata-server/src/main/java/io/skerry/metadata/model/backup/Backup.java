package io.skerry.metadata.model.backup;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// A backup, for which storage nodes retain chunks that are deleted after it was taken. Stored in
/// the root group. Expiry is a committed change.
///
/// @param id increases with each backup
/// @param createdBy the principal that took the backup
/// @param complete whether the backup was read to the end; an incomplete one expires soon
/// @param location `SERVER:PATH` of the file of a complete scheduled backup; otherwise empty
public record Backup(
    long id,
    long createdAtMillis,
    long expiresAtMillis,
    String createdBy,
    boolean complete,
    String location)
    implements Row {
  /// Creates a backup without a location.
  public Backup(
      long id, long createdAtMillis, long expiresAtMillis, String createdBy, boolean complete) {
    this(id, createdAtMillis, expiresAtMillis, createdBy, complete, "");
  }

  public static RowKey<Backup> key(long id) {
    return new KeyBytes().int64(id).key(Table.BACKUP);
  }

  /// Returns the range of all backups, oldest first.
  public static RowRange<Backup> all() {
    return RowRange.all(Table.BACKUP);
  }

  /// Returns a copy that is marked complete and expires at `untilMillis`.
  public Backup completed(long untilMillis) {
    return new Backup(id, createdAtMillis, untilMillis, createdBy, true, location);
  }

  public Backup withLocation(String file) {
    return new Backup(id, createdAtMillis, expiresAtMillis, createdBy, complete, file);
  }

  /// Returns whether this is a complete backup that the schedule's retention applies to.
  public boolean isScheduled() {
    return !location.isEmpty();
  }

  @Override
  public RowKey<Backup> key() {
    return key(id);
  }
}
