package io.skerry.storage.chunk;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A chunk write in progress. Memory use is independent of the chunk's size. Not thread-safe.
public interface ChunkWrite extends AutoCloseable {
  /// Gives an estimate of the chunk's size before the first block. It affects only performance.
  void expectLength(int bytes);

  /// Appends the next block. The caller may reuse the block's buffer afterwards.
  void append(EncryptedBlock block);

  /// Finishes the chunk; no more blocks can be appended. The future completes once the chunk is
  /// durable.
  CompletableFuture<ChunkRecord> commit(int length, int checksum);

  /// Writes the whole chunk when `group` is submitted. Replaces [#append] and [#commit].
  ///
  /// @param blocks not copied; their buffers may be reused only after the future has succeeded
  CompletableFuture<ChunkRecord> commitWith(
      CommitGroup group, List<EncryptedBlock> blocks, int length, int checksum);

  /// Discards the written blocks unless the chunk was committed.
  @Override
  void close();
}
