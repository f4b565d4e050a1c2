package io.skerry.storage.chunk;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The chunks of one disk, with what it takes to look after it.
public interface DiskStore extends ChunkStore {
  /// Keys of the chunks behind one, in order; those whose rows are damaged are among them.
  List<ChunkKey> behind(ChunkKey last, int max);

  /// The last key that is not behind this one.
  Optional<ChunkKey> upTo(ChunkKey end);

  /// Whether blocks of small chunks may be moved to free the room that deleted ones have left
  /// between them; not allowed at first. A damaged one that is met then ends all writes, so
  /// somebody should have read them before.
  void gather(boolean allowed);

  /// From now on names each chunk that may be damaged, since another one could not be stored beside
  /// it. The listener must not wait.
  void tellDoubts(Consumer<ChunkKey> listener);

  /// Bytes on disk, about.
  long bytes();

  /// Number of chunks, about.
  long chunks();
}
