package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Reads consecutive blocks of a chunk into one contiguous array with a single copy. Each value is
/// read so that its header overlaps the end of the previous block, and the overwritten bytes are
/// then restored.
final class RunReader {
  private final ChunkRecord chunk;
  private final int firstBlock;
  private final int blocks;
  private final int uncompressedBytes;
  private final byte[] bytes;
  private final List<Integer> checksums = new ArrayList<>();
  private final List<Integer> lengths = new ArrayList<>();

  /// Offset at which the next value's header is written.
  private int offset;

  /// The stored values of the chunk's blocks.
  @FunctionalInterface
  interface BlockSource {
    /// Copies as much of a value as fits, and returns its full size or `RocksDB.NOT_FOUND`.
    int read(int block, byte[] target, int offset) throws RocksDBException, IOException;
  }

  /// @param bytes sized for one header plus all blocks uncompressed
  RunReader(ChunkRecord chunk, int firstBlock, int blocks, byte[] bytes) {
    this.firstBlock = firstBlock;
    this.blocks = blocks;
    this.chunk = chunk;
    this.uncompressedBytes = bytes.length - BlockValue.HEADER_BYTES;
    this.bytes = bytes;
  }

  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if a block is missing or corrupt
  EncryptedRun read(BlockSource source) throws RocksDBException, IOException {
    offset = 0;
    checksums.clear();
    lengths.clear();
    for (int block = firstBlock; block < firstBlock + blocks; block++) {
      readBlock(source, block);
    }
    ByteBuffer payload = ByteBuffer.wrap(bytes, BlockValue.HEADER_BYTES, offset);
    return new EncryptedRun(
        firstBlock, checksums, offset < uncompressedBytes ? lengths : List.of(), payload);
  }

  private void readBlock(BlockSource source, int block) throws RocksDBException, IOException {
    byte[] overwritten = Arrays.copyOfRange(bytes, offset, offset + BlockValue.HEADER_BYTES);
    int length = source.read(block, bytes, offset);
    if (length == RocksDB.NOT_FOUND || length > bytes.length - offset) {
      throw mismatch("a block of " + chunk.key() + " is missing or corrupt");
    }
    checksums.add(verify(block, ByteBuffer.wrap(bytes, offset, length)));
    System.arraycopy(overwritten, 0, bytes, offset, overwritten.length);
    int encrypted = length - BlockValue.HEADER_BYTES;
    lengths.add(encrypted);
    offset += encrypted;
  }

  private int verify(int block, ByteBuffer value) {
    int plain = BlockLayout.plainBytes(chunk.length(), chunk.blockBytes(), block);
    try {
      int checksum = BlockValue.readHeader(value, plain);
      if (checksum == Checksums.of(value)) {
        return checksum;
      }
    } catch (IllegalArgumentException e) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "block " + block + " of " + chunk.key() + ": " + e, e);
    }
    throw mismatch("block " + block + " of " + chunk.key() + " does not match its checksum");
  }

  private static ChunkRefusedException mismatch(String message) {
    return new ChunkRefusedException(ErrorCode.CHECKSUM_MISMATCH, message);
  }
}
