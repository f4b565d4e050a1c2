package io.skerry.metadata.model.backup;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// The chunks of one data group that backups pin. Stored as a single row because it is read
/// whenever a chunk loses its last reference.
///
/// @param pins one per backup, oldest first
public record BackupPins(List<Pin> pins) implements Row {
  /// Sorts after every real chunk ID.
  public static final ChunkId UNBOUNDED = new ChunkId(-1, -1);

  public static final BackupPins NONE = new BackupPins(List.of());

  /// The chunks pinned by one backup.
  ///
  /// @param upTo the highest chunk ID that the backup can contain; {@link #UNBOUNDED} while the
  ///   backup is in progress
  public record Pin(long backup, ChunkId upTo) {}

  public BackupPins {
    pins = List.copyOf(pins);
  }

  public static RowKey<BackupPins> singletonKey() {
    return new RowKey<>(Table.BACKUP_PINS, new byte[0]);
  }

  /// Returns whether any backup may reference this live chunk.
  public boolean covers(ChunkId chunk) {
    return pins.stream().anyMatch(pin -> chunk.compareTo(pin.upTo()) <= 0);
  }

  /// Returns whether a backup that was taken while the chunk was live still exists.
  public boolean retains(RetainedChunk retained) {
    return pins.stream()
        .anyMatch(
            pin ->
                pin.backup() <= retained.newestBackup()
                    && retained.chunk().compareTo(pin.upTo()) <= 0);
  }

  /// Returns the key after which a scan for releasable chunks resumes. It skips the rows after
  /// `last` that have the same newest backup and are still retained.
  public RowKey<RetainedChunk> skipRetained(RetainedChunk last) {
    ChunkId end = last.chunk();
    for (Pin pin : pins) {
      if (pin.backup() <= last.newestBackup() && pin.upTo().compareTo(end) > 0) {
        end = pin.upTo();
      }
    }
    return new RetainedChunk(last.newestBackup(), end).key();
  }

  /// Returns the ID of the newest backup, or 0 if there is none.
  public long newest() {
    return pins.isEmpty() ? 0 : pins.get(pins.size() - 1).backup();
  }

  @Override
  public RowKey<BackupPins> key() {
    return singletonKey();
  }
}
