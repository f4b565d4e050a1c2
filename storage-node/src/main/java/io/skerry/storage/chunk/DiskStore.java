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

  /// Sets a listener for chunks that the store suspects of corruption. It must not block.
  void setSuspectListener(Consumer<ChunkKey> listener);

  /// Returns the approximate disk usage.
  long bytes();

  /// Returns the number of chunks, or 0 if it is unreadable.
  long chunks();
}
