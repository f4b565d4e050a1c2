package io.skerry.metadata.model;

import io.skerry.proto.types.ChunkId;
import java.util.List;

/// The chunks of one data group that backups pin. Stored as a single row because it is read
/// whenever a chunk loses its last reference.
///
/// @param pins one per backup, oldest first
public record BackupPins(List<Hold> holds) implements Row {
  /// Sorts after every real chunk ID.
  public static final ChunkId ANY = new ChunkId(-1, -1);

  public static final BackupPins NONE = new BackupPins(List.of());

  /// The chunks pinned by one backup.
  ///
  /// @param upTo the highest chunk ID that the backup can contain; {@link #UNBOUNDED} while the
  ///   backup is in progress
  public record Hold(long backup, ChunkId upTo) {}

  public BackupPins {
    holds = List.copyOf(holds);
  }

  public static RowKey<BackupPins> only() {
    return new RowKey<>(Table.BACKUP_HOLDS, new byte[0]);
  }

  /// Returns whether any backup may reference this live chunk.
  public boolean covers(ChunkId chunk) {
    return holds.stream().anyMatch(hold -> chunk.compareTo(hold.upTo()) <= 0);
  }

  /// Returns whether a backup that was taken while the chunk was live still exists.
  public boolean need(RetainedChunk dead) {
    return holds.stream()
        .anyMatch(
            hold ->
                hold.backup() <= dead.newestBackup() && dead.chunk().compareTo(hold.upTo()) <= 0);
  }

  /// Returns the ID of the newest backup, or 0 if there is none.
  public long newest() {
    return holds.isEmpty() ? 0 : holds.get(holds.size() - 1).backup();
  }

  @Override
  public RowKey<BackupPins> key() {
    return only();
  }
}
