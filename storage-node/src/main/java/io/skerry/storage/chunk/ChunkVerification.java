package io.skerry.storage.chunk;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import java.util.function.IntConsumer;

/// Verifies a stored chunk against its per-block checksums and its overall checksum.
public final class ChunkVerification {
  private static final int RUN_BYTES = 256 * 1024;

  private ChunkVerification() {}

  /// Reads and verifies the whole chunk.
  ///
  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if it is corrupt
  public static void verify(ChunkStore store, ChunkRecord chunk) {
    verify(store, chunk, bytes -> {});
  }

  /// Reads and verifies the whole chunk at a rate controlled by the caller.
  ///
  /// @param throttle called with the size in bytes of each read; may block
  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if it is corrupt
  public static void verify(ChunkStore store, ChunkRecord chunk, IntConsumer throttle) {
    int total = BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    int blocksPerRead = Math.max(1, RUN_BYTES / chunk.blockBytes());
    IncomingChunkValidator validator = new IncomingChunkValidator(chunk.blockBytes());
    for (int block = 0; block < total; block += blocksPerRead) {
      int blocks = Math.min(blocksPerRead, total - block);
      EncryptedRun run = store.read(chunk, block, blocks);
      var _ = validator.accept(run);
      throttle.accept(run.payload().remaining());
      store.release(run);
    }
    try {
      validator.finish(chunk.length(), chunk.checksum());
    } catch (ChunkRefusedException e) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, chunk.key() + " is corrupt: " + e.getMessage(), e);
    }
  }
}
