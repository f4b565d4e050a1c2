package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Reads consecutive blocks of a chunk into one contiguous array with a single copy. Each value is
/// read so that its header overlaps the end of the previous block, and the overwritten bytes are
/// then restored.
final class RunReader {
  private final ChunkDatabase database;
  private final ChunkRecord chunk;
  private final int uncompressedBytes;
  private final byte[] bytes;
  private final List<Integer> checksums = new ArrayList<>();
  private final List<Integer> lengths = new ArrayList<>();

  /// Offset at which the next value's header is written.
  private int offset;

  /// @param bytes sized for one header plus all blocks uncompressed
  RunReader(ChunkDatabase database, ChunkRecord chunk, byte[] bytes) {
    this.database = database;
    this.chunk = chunk;
    this.uncompressedBytes = bytes.length - BlockValue.HEADER_BYTES;
    this.bytes = bytes;
  }

  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if a block is missing or corrupt
  EncryptedRun read(int firstBlock, int blocks) {
    return database.readBlock(handles -> read(handles, firstBlock, blocks));
  }

  private EncryptedRun read(ChunkDatabase.Handles handles, int firstBlock, int blocks)
      throws RocksDBException {
    try (ReadOptions options = new ReadOptions()) {
      options.setFillCache(false);
      for (int block = firstBlock; block < firstBlock + blocks; block++) {
        readBlock(handles, block, options);
      }
    }
    ByteBuffer payload = ByteBuffer.wrap(bytes, BlockValue.HEADER_BYTES, offset);
    return new EncryptedRun(
        firstBlock, checksums, offset < uncompressedBytes ? lengths : List.of(), payload);
  }

  private void readBlock(ChunkDatabase.Handles handles, int block, ReadOptions options)
      throws RocksDBException {
    byte[] overwritten = Arrays.copyOfRange(bytes, offset, offset + BlockValue.HEADER_BYTES);
    byte[] key = ChunkKeys.block(chunk.key(), block);
    int available = bytes.length - offset;
    ColumnFamilyHandle family =
        chunk.isBulk() ? handles.bulk().of(chunk).handle() : handles.blocks();
    int length = handles.db().get(family, options, key, 0, key.length, bytes, offset, available);
    if (length == RocksDB.NOT_FOUND || length > available) {
      throw mismatch("a block of " + chunk.key() + " is missing");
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
