package io.skerry.metadata.model.backup;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.store.Pack;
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
  /// @param upTo the highest chunk or pack ID that the backup can contain; {@link #UNBOUNDED} while
  ///   the backup is in progress
  /// @param store see [Backup#store]
  /// @param retainsChunks if false, only packs are pinned
  public record Pin(long backup, ChunkId upTo, int store, boolean retainsChunks) {
    /// Creates the pin of a backup that contains only metadata.
    public Pin(long backup, ChunkId upTo) {
      this(backup, upTo, 0, true);
    }

    private boolean predates(long newestBackup, ChunkId id) {
      return backup <= newestBackup && id.compareTo(upTo) <= 0;
    }
  }

  public BackupPins {
    pins = List.copyOf(pins);
  }

  public static RowKey<BackupPins> singletonKey() {
    return new RowKey<>(Table.BACKUP_PINS, new byte[0]);
  }

  /// Returns whether any backup needs this live chunk to stay where it is.
  public boolean covers(ChunkId chunk) {
    return pins.stream().anyMatch(pin -> pin.retainsChunks() && chunk.compareTo(pin.upTo()) <= 0);
  }

  /// Returns whether a backup that was taken while the chunk was live still exists.
  public boolean retains(RetainedChunk retained) {
    return pins.stream()
        .anyMatch(
            pin -> pin.retainsChunks() && pin.predates(retained.newestBackup(), retained.chunk()));
  }

  /// Returns whether a backup may reference a pack that has been retired.
  public boolean retains(Pack retired) {
    return pins.stream()
        .filter(pin -> pin.store() == 0 || pin.store() == retired.store())
        .anyMatch(pin -> pin.predates(retired.newestBackup(), retired.id()));
  }

  /// Returns whether a metadata backup may know a chunk but not its copy in this pack.
  public boolean needsReplicas(ChunkId chunk, Pack pack) {
    return pins.stream()
        .anyMatch(pin -> pin.store() == 0 && pin.predates(pack.newestBackup(), chunk));
  }

  /// Returns whether an external store holds a backup or is receiving one.
  public boolean usesStore(int store) {
    return pins.stream().anyMatch(pin -> pin.store() == store);
  }

  /// Returns the pins of the unfinished backups to external stores.
  public List<Pin> uploading() {
    return pins.stream().filter(pin -> pin.store() != 0 && pin.upTo().equals(UNBOUNDED)).toList();
  }

  /// Returns the key after which a scan for releasable chunks resumes. It skips the rows after
  /// `last` that have the same newest backup and are still retained.
  public RowKey<RetainedChunk> skipRetained(RetainedChunk last) {
    ChunkId end = last.chunk();
    for (Pin pin : pins) {
      if (pin.retainsChunks()
          && pin.backup() <= last.newestBackup()
          && pin.upTo().compareTo(end) > 0) {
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
