package io.skerry.storage.chunk;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import java.util.function.IntConsumer;

/// Whether a chunk on this node still is what was written: every block against its checksum, and
/// all of them against the chunk's.
public final class ChunkVerification {
  private static final int RUN_BYTES = 256 * 1024;

  private ChunkVerification() {}

  /// Reads the whole chunk.
  ///
  /// @throws ChunkRefusedException CHECKSUM_MISMATCH if it is damaged
  public static void verify(ChunkStore store, ChunkRecord chunk) {
    verify(store, chunk, bytes -> {});
  }

  /// Reads the whole chunk, no faster than somebody lets it.
  ///
  /// @param read told the bytes of each piece; may wait
  /// @throws ChunkRefusedException CHECKSUM_MISMATCH if it is damaged
  public static void verify(ChunkStore store, ChunkRecord chunk, IntConsumer read) {
    int total = BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    int atOnce = Math.max(1, RUN_BYTES / chunk.blockBytes());
    IncomingChunkValidator assembly = new IncomingChunkValidator(chunk.blockBytes());
    for (int block = 0; block < total; block += atOnce) {
      int blocks = Math.min(atOnce, total - block);
      EncryptedRun run = store.read(chunk, block, blocks);
      var _ = assembly.accept(run);
      read.accept(run.payload().remaining());
      store.release(run);
    }
    try {
      assembly.finish(chunk.length(), chunk.checksum());
    } catch (ChunkRefusedException e) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, chunk.key() + " is damaged: " + e.getMessage(), e);
    }
  }
}
