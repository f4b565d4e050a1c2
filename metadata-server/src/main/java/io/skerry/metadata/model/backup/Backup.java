package io.skerry.metadata.model.backup;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;

/// A backup, for which storage nodes retain chunks that are deleted after it was taken. Stored in
/// the root group. Expiry is a committed change.
///
/// @param id increases with each backup
/// @param createdBy the principal that took the backup
/// @param location `SERVER:PATH` of the file of a complete scheduled backup, or the incarnation
///   that wrote a backup to an external store; otherwise empty
/// @param store ID of the external store that holds its metadata and file data; 0 if it contains
///   only metadata
@RecordBuilder
public record Backup(
    long id,
    long createdAtMillis,
    long expiresAtMillis,
    String createdBy,
    Phase phase,
    String location,
    int store)
    implements Row, BackupBuilder.With {

  /// The expiry time of a backup that is kept until it is released or superseded.
  public static final long NEVER = Long.MAX_VALUE;

  /// The principal that takes scheduled backups.
  public static final String SCHEDULER = "metadata/service";

  /// The numbers are persisted.
  public enum Phase {
    /// Workers are copying the existing chunks to the store. No chunk is retained yet.
    UPLOADING(2),
    /// The metadata is being read, and all deleted chunks are retained.
    SCANNING(0),
    COMPLETE(1),
    /// Complete, but found to be missing or corrupt in its store. It still pins its packs.
    DAMAGED(3);

    private final int number;

    Phase(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    public static Phase ofNumber(int number) {
      return EnumNumbers.find(values(), Phase::number, number, "backup phase");
    }
  }

  /// Creates a metadata backup without a location.
  public Backup(
      long id, long createdAtMillis, long expiresAtMillis, String createdBy, boolean complete) {
    this(
        id,
        createdAtMillis,
        expiresAtMillis,
        createdBy,
        complete ? Phase.COMPLETE : Phase.SCANNING,
        "",
        0);
  }

  public static RowKey<Backup> key(long id) {
    return new KeyBytes().int64(id).key(Table.BACKUP);
  }

  /// Returns the range of all backups, oldest first.
  public static RowRange<Backup> all() {
    return RowRange.all(Table.BACKUP);
  }

  /// Returns the backups to release at this time, in order. The last complete one is never among
  /// them.
  ///
  /// @param retained oldest first
  public static List<Backup> expired(List<Backup> retained, long nowMillis) {
    List<Backup> remaining = new ArrayList<>(retained);
    List<Backup> expired = new ArrayList<>();
    for (Backup backup : retained) {
      if (!backup.isUnfinishedInStore()
          && backup.expiresAtMillis <= nowMillis
          && !backup.isLastAmong(remaining)) {
        remaining.remove(backup);
        expired.add(backup);
      }
    }
    return expired;
  }

  /// Returns a copy that is marked complete and expires at `untilMillis`.
  public Backup completed(long untilMillis) {
    return with().expiresAtMillis(untilMillis).phase(Phase.COMPLETE).build();
  }

  public boolean complete() {
    return phase == Phase.COMPLETE || phase == Phase.DAMAGED;
  }

  /// Returns whether this is a complete backup that no other in its store could replace. Another
  /// store may be less safe, and a damaged backup replaces only other damaged ones.
  public boolean isLastAmong(List<Backup> retained) {
    return store != 0
        && complete()
        && retained.stream()
            .filter(it -> it.id != id && it.store == store)
            .noneMatch(it -> it.phase == Phase.COMPLETE || it.phase == phase);
  }

  /// Returns whether storage nodes must retain the chunks that it references.
  public boolean retainsChunks() {
    return store == 0 || phase == Phase.SCANNING;
  }

  /// Returns whether this is a complete backup that the schedule's retention applies to.
  public boolean isScheduled() {
    return store == 0 ? !location.isEmpty() : complete() && isStartedBySchedule();
  }

  public boolean isStartedBySchedule() {
    return createdBy.equals(SCHEDULER);
  }

  /// Returns whether the root group leader still has to write this backup to an external store.
  public boolean isUnfinishedInStore() {
    return store != 0 && !complete();
  }

  @Override
  public RowKey<Backup> key() {
    return key(id);
  }
}
