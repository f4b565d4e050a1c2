package io.skerry.storage.disks;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import java.util.Optional;

/// One open disk of a node.
///
/// @param salt per-disk seed for rendezvous hashing
/// @param weight capacity in bytes
record Disk(DataDirectory data, SpaceGauge space, long salt, long weight) {
  /// Derives the salt from the directory path, so that a replacement disk receives the same chunks.
  static Disk of(DataDirectory data, DiskSet.Spec spec) {
    SpaceGauge space =
        new SpaceGauge(data, spec.capacityBytes(), spec.minFreeBytes(), System::nanoTime);
    long weight = Math.max(1, space.get().capacityBytes());
    return new Disk(data, space, mix(data.directory().toString().hashCode()), weight);
  }

  RocksChunkStore store() {
    return data.store();
  }

  boolean hasFailed() {
    return store().failure().isPresent();
  }

  /// Returns the chunk, or empty if it is absent or unreadable on this disk.
  Optional<ChunkRecord> tryFind(ChunkKey key) {
    try {
      return store().find(key);
    } catch (ChunkRefusedException e) {
      // the scrubber reports corruption, and the store reports disk failures
      return Optional.empty();
    }
  }

  boolean contains(ChunkRecord chunk) {
    return tryFind(chunk.key()).filter(chunk::equals).isPresent();
  }

  /// Returns this disk's score for a chunk. The lowest score wins, with a probability proportional
  /// to the disk's weight: weighted rendezvous hashing (Schindelhauer and Schomaker, "Weighted
  /// Distributed Hash Tables").
  double score(ChunkKey key) {
    long bits = mix(mix(salt ^ key.chunk().high()) ^ key.chunk().low());
    double uniform = ((bits >>> 11) + 1) * 0x1p-53;
    return -Math.log(uniform) / weight;
  }

  /// The output function of SplitMix64.
  private static long mix(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
