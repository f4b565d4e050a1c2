package io.skerry.client.internal.blockcache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.client.internal.layout.ExtentPage;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.proto.types.ChunkId;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Caches encrypted blocks in memory for repeated random reads (ADR 0022). Sharing is safe because
/// chunks are immutable and each reader decrypts with the key it was granted.
public final class MemoryBlockCache {
  /// Memory overhead per entry.
  private static final int ENTRY_BYTES = 160;

  private final Cache<Key, byte[]> blocks;

  private record Key(ChunkId chunk, int block) {}

  private MemoryBlockCache(long bytes) {
    blocks =
        Caffeine.newBuilder()
            .maximumWeight(bytes)
            .weigher((Key key, byte[] block) -> ENTRY_BYTES + block.length)
            .executor(Runnable::run)
            .build();
  }

  /// Returns a cache of this size, or empty if `bytes` is 0.
  public static Optional<MemoryBlockCache> of(long bytes) {
    return bytes == 0 ? Optional.empty() : Optional.of(new MemoryBlockCache(bytes));
  }

  /// Returns all blocks of a non-hole range, or empty if any is missing or the reader's grant has
  /// expired.
  ///
  /// @param firstBlockNumber the number to assign to the first block for decryption
  public Optional<List<BlockRun>> read(FileRange range, int firstBlockNumber) {
    if (!ExtentPage.isGrantValid(range.dataExtent().located().grantedAtNanos())) {
      return Optional.empty();
    }
    List<BlockRun> runs = new ArrayList<>(range.blocks());
    for (int i = 0; i < range.blocks(); i++) {
      byte[] block = blocks.getIfPresent(key(range, i));
      if (block == null) {
        return Optional.empty();
      }
      BlockRun run = new BlockRun(firstBlockNumber + i, new int[1], block, 0, block.length);
      runs.add(run.withLengths(new int[] {block.length}));
    }
    return Optional.of(runs);
  }

  /// Caches blocks that decrypted successfully. They are copied because the caller reuses the
  /// buffers.
  public void put(FileRange range, List<ByteBuffer> encrypted) {
    for (int i = 0; i < encrypted.size(); i++) {
      byte[] block = new byte[encrypted.get(i).remaining()];
      encrypted.get(i).duplicate().get(block);
      blocks.put(key(range, i), block);
    }
  }

  private static Key key(FileRange range, int index) {
    return new Key(range.dataExtent().located().chunk(), range.firstBlock() + index);
  }
}
