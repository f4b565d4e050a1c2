package io.skerry.storage.disks;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import java.util.Optional;

/// One disk of a node, open.
///
/// @param salt makes its draws differ from those of the others
/// @param weight its size in bytes
record Disk(DataDirectory data, SpaceGauge space, long salt, long weight) {
  /// Known by its directory, so that the disk that replaces it gets the same chunks.
  static Disk of(DataDirectory data, DiskSet.Spec spec) {
    SpaceGauge space =
        new SpaceGauge(data, spec.capacityBytes(), spec.minFreeBytes(), System::nanoTime);
    long weight = Math.max(1, space.get().capacityBytes());
    return new Disk(data, space, mixed(data.directory().toString().hashCode()), weight);
  }

  RocksChunkStore store() {
    return data.store();
  }

  boolean failed() {
    return store().failure().isPresent();
  }

  /// Its copy of a chunk, if it has one and can tell.
  Optional<ChunkRecord> copy(ChunkKey key) {
    try {
      return store().find(key);
    } catch (ChunkRefusedException e) {
      return Optional.empty(); // damage is for the scrub to report, a failure for the store
    }
  }

  boolean holds(ChunkRecord chunk) {
    return copy(chunk.key()).filter(chunk::equals).isPresent();
  }

  /// A chunk belongs on the disk with the lowest draw, which each has as often as its weight says:
  /// weighted rendezvous hashing (Schindelhauer and Schomaker, "Weighted Distributed Hash Tables").
  double draw(ChunkKey key) {
    long bits = mixed(mixed(salt ^ key.chunk().high()) ^ key.chunk().low());
    double uniform = ((bits >>> 11) + 1) * 0x1p-53;
    return -Math.log(uniform) / weight;
  }

  /// The output function of SplitMix64.
  private static long mixed(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
