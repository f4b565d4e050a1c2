package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import java.util.LinkedHashSet;

/// The most recently deleted chunks. Prevents a writer whose capability outlives its session from
/// recreating a chunk, which would then never be deleted. Thread-safe.
final class RecentlyDeleted {
  private static final int MAX_ENTRIES = 65_536;

  private final LinkedHashSet<ChunkKey> keys = new LinkedHashSet<>();

  synchronized void add(ChunkKey key) {
    if (keys.add(key) && keys.size() > MAX_ENTRIES) {
      keys.removeFirst();
    }
  }

  /// Allows the chunk to be written again.
  synchronized void remove(ChunkKey key) {
    keys.remove(key);
  }

  synchronized boolean contains(ChunkKey key) {
    return keys.contains(key);
  }
}
