package io.skerry.storage.chunk;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Durable storage for encrypted, immutable chunks. Any method may block on disk I/O and throws
/// {@link ChunkRefusedException} on failure. Completed operations survive a power failure.
/// Thread-safe.
public interface ChunkStore extends AutoCloseable {
  /// Returns the chunk if it is completely stored.
  Optional<ChunkRecord> find(ChunkKey key);

  /// Reads the whole chunk and returns it if it matches the task's length, checksum and digest.
  default Optional<ChunkRecord> findVerified(ReplicationTask task) {
    try {
      return find(task.key())
          .filter(chunk -> chunk.matches(task.length(), task.checksum()))
          .filter(chunk -> ChunkVerification.hasDigest(this, chunk, task.digest()));
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return Optional.empty();
    }
  }

  /// Starts writing a new chunk. A chunk can have only one write in progress.
  ///
  /// @throws ChunkRefusedException `CHUNK_CONFLICT` if another write is in progress or the chunk
  ///   was deleted
  ChunkWrite write(ChunkKey key, int blockBytes, int epoch);

  /// Starts writing a chunk for a repair task. Unlike [#write], accepts a previously deleted chunk,
  /// because the node may have rejoined its placement group.
  ///
  /// @throws ChunkRefusedException `CHUNK_CONFLICT` if another write is in progress
  ChunkWrite restore(ChunkKey key, int blockBytes, int epoch);

  /// Reads consecutive blocks and verifies their checksums.
  ///
  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if the stored data is corrupt
  EncryptedRun read(ChunkRecord chunk, int firstBlock, int blocks);

  /// Discards what writing the chunk left in memory, so that [#read] returns data from the disk.
  void evictFromCache(ChunkRecord chunk);

  /// Returns the buffer of a [#read] to the pool; it must not be accessed afterwards. Optional:
  /// unreleased buffers are garbage-collected.
  void release(EncryptedRun run);

  /// Deletes a chunk and its blocks. Succeeds if the chunk is absent.
  ///
  /// @throws ChunkRefusedException `BUSY` while the chunk is being written; the caller should retry
  CompletableFuture<Void> delete(ChunkKey key);

  /// Runs a query on a consistent snapshot of the stored chunks.
  <T> T withInventory(Function<ChunkInventory, T> query);

  /// Returns the disk failure that prevents further writes, if any.
  Optional<String> failure();

  @Override
  void close();
}
