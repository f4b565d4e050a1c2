package io.skerry.metadata.model;

import io.skerry.proto.types.ChunkId;
import java.util.List;

/// What the backups of the cluster mean for the chunks of one data group, in one row: it is asked
/// at every death of a chunk.
///
/// @param holds the oldest backup first
public record BackupPins(List<Hold> holds) implements Row {
  /// Behind every chunk id.
  public static final ChunkId ANY = new ChunkId(-1, -1);

  /// No backup holds anything.
  public static final BackupPins NONE = new BackupPins(List.of());

  /// One backup.
  ///
  /// @param upTo no chunk with a higher id is in it; {@link #ANY} while it is being read
  public record Hold(long backup, ChunkId upTo) {}

  public BackupPins {
    holds = List.copyOf(holds);
  }

  public static RowKey<BackupPins> only() {
    return new RowKey<>(Table.BACKUP_HOLDS, new byte[0]);
  }

  /// Whether a backup may know the chunk as it lives now.
  public boolean covers(ChunkId chunk) {
    return holds.stream().anyMatch(hold -> chunk.compareTo(hold.upTo()) <= 0);
  }

  /// Whether a backup still needs a chunk that nothing refers to: it was taken while the chunk
  /// lived.
  public boolean need(RetainedChunk dead) {
    return holds.stream()
        .anyMatch(
            hold ->
                hold.backup() <= dead.newestBackup() && dead.chunk().compareTo(hold.upTo()) <= 0);
  }

  /// The newest backup; 0 if there is none.
  public long newest() {
    return holds.isEmpty() ? 0 : holds.get(holds.size() - 1).backup();
  }

  @Override
  public RowKey<BackupPins> key() {
    return only();
  }
}
