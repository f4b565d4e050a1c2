package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.RocksDB;

/// Reads one chunk from a segment file without the file's index, which is either not yet written or
/// corrupt. Blocks must be read in ascending order. Not thread-safe.
final class SegmentScanner implements AutoCloseable {
  private static final int MAX_VARINT_BYTES = 3;

  private final RandomAccessFile file;
  private final Location location;
  private final int fullEntryBytes;
  private final byte[] header =
      new byte[SegmentFormat.KEY_LENGTH_BYTES + MAX_VARINT_BYTES + SegmentFormat.KEY_BYTES];
  private long position;
  private int nextBlock;

  SegmentScanner(Path path, StoredChunk stored) throws IOException {
    this.file = new RandomAccessFile(path.toFile(), "r");
    this.location = stored.location();
    this.position = location.offset();
    this.fullEntryBytes =
        SegmentFormat.entryBytes(
            BlockValue.HEADER_BYTES + stored.chunk().blockBytes() + BlockLayout.TAG_BYTES);
  }

  /// Implements [RunReader.BlockSource].
  int read(int block, byte[] target, int offset) throws IOException {
    // Earlier entries need not be visited unless some are compressed.
    long uncompressed = position + (long) (block - nextBlock) * fullEntryBytes;
    if (block > nextBlock && valueBytes(uncompressed, block) != RocksDB.NOT_FOUND) {
      position = uncompressed;
      nextBlock = block;
    }
    int length;
    do {
      length = valueBytes(position, nextBlock++);
      if (length == RocksDB.NOT_FOUND) {
        return length;
      }
      position += SegmentFormat.entryBytes(length);
    } while (nextBlock <= block);
    file.seek(position - SegmentFormat.TRAILER_BYTES - length);
    file.readFully(target, offset, Math.min(length, target.length - offset));
    return length;
  }

  /// Returns the size of the block's value, or `NOT_FOUND` if its entry does not start here.
  private int valueBytes(long start, int block) throws IOException {
    if (start + header.length > location.end() - SegmentFormat.SEPARATOR_BYTES) {
      return RocksDB.NOT_FOUND;
    }
    file.seek(start);
    file.readFully(header);
    int at = SegmentFormat.KEY_LENGTH_BYTES;
    int length = 0;
    for (int i = 0; i < MAX_VARINT_BYTES; i++) {
      byte next = header[at++];
      length |= (next & 0x7f) << (7 * i);
      if (next >= 0) {
        break;
      }
    }
    byte[] key = SegmentFormat.key(location.segment(), location.offset(), block);
    return Arrays.equals(header, at, at + key.length, key, 0, key.length)
        ? length
        : RocksDB.NOT_FOUND;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
