package io.skerry.storage.chunk;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The [ChunkStore] of a single disk, with the additional operations that scrubbing needs.
public interface DiskStore extends ChunkStore {
  /// Returns up to `max` keys greater than `last` in ascending order, including those with corrupt
  /// rows.
  List<ChunkKey> keysAfter(ChunkKey last, int max);

  /// Returns the greatest key less than or equal to `end`.
  Optional<ChunkKey> floorKey(ChunkKey end);

  /// Enables or disables blob garbage collection, which relocates small chunks to reclaim the space
  /// of deleted ones. Initially disabled: hitting a corrupt block stops all writes, so the chunks
  /// should be scrubbed first.
  void setBlobGcEnabled(boolean enabled);

  /// Sets a listener for chunks suspected of corruption because an adjacent chunk could not be
  /// stored. The listener must not block.
  void setSuspectListener(Consumer<ChunkKey> listener);

  /// Returns the approximate disk usage.
  long bytes();

  /// Returns the approximate number of chunks.
  long chunks();
}
