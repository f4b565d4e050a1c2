package io.skerry.proto.types;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Defines the entries of a pack, the object in which an external store holds chunks (ADR 0048). An
/// entry consists of the chunk ID, the length and CRC-32C of each block, and the encrypted blocks.
/// Numbers are big-endian, and lengths are in bytes. Thread-safe.
public final class PackFormat {
  private static final int BYTES_PER_BLOCK = 2 * Integer.BYTES;

  private PackFormat() {}

  /// The table of an entry's blocks. Blocks vary in length because they may be compressed.
  public static final class Header {
    private final int[] offsets;
    private final int[] checksums;

    private Header(int[] offsets, int[] checksums) {
      this.offsets = offsets;
      this.checksums = checksums;
    }

    public int blocks() {
      return checksums.length;
    }

    /// Returns where a block starts in the entry or, for [#blocks], where the entry ends.
    public int offset(int block) {
      return offsets[block];
    }

    /// Returns the encrypted length of a block.
    public int length(int block) {
      return offsets[block + 1] - offsets[block];
    }

    /// Returns the CRC-32C of an encrypted block.
    public int checksum(int block) {
      return checksums[block];
    }
  }

  /// Returns the size of the header of an entry with this many blocks.
  public static int headerBytes(int blocks) {
    return ChunkId.BYTES + blocks * BYTES_PER_BLOCK;
  }

  /// Returns the size of the entry of an uncompressed chunk of this plaintext length.
  public static int maxEntryBytes(int length, int blockBytes) {
    return headerBytes(BlockLayout.blocks(length, blockBytes))
        + Math.toIntExact(BlockLayout.encryptedBytes(length, blockBytes));
  }

  /// Appends an entry. Leaves the positions of `blocks` unchanged.
  ///
  /// @throws java.nio.BufferOverflowException if it does not fit
  public static void write(ByteBuffer pack, ChunkId chunk, List<ByteBuffer> blocks) {
    pack.putLong(chunk.high()).putLong(chunk.low());
    for (ByteBuffer block : blocks) {
      CRC32C crc = new CRC32C();
      crc.update(block.duplicate());
      pack.putInt(block.remaining()).putInt((int) crc.getValue());
    }
    blocks.forEach(block -> pack.put(block.duplicate()));
  }

  /// Parses a header. Leaves the position of `entry` unchanged.
  ///
  /// @param entry at least the first [#headerBytes] of the entry
  /// @param length plaintext length of the chunk
  /// @return empty if the header is truncated, names another chunk or has an impossible length
  public static Optional<Header> header(
      ByteBuffer entry, ChunkId chunk, int length, int blockBytes) {
    int blocks = BlockLayout.blocks(length, blockBytes);
    ByteBuffer in = entry.duplicate();
    if (in.remaining() < headerBytes(blocks)
        || in.getLong() != chunk.high()
        || in.getLong() != chunk.low()) {
      return Optional.empty();
    }
    int[] offsets = new int[blocks + 1];
    int[] checksums = new int[blocks];
    offsets[0] = headerBytes(blocks);
    for (int i = 0; i < blocks; i++) {
      int size = in.getInt();
      if (!BlockLayout.isValidEncryptedLength(
          size, BlockLayout.plainBytes(length, blockBytes, i))) {
        return Optional.empty();
      }
      offsets[i + 1] = offsets[i] + size;
      checksums[i] = in.getInt();
    }
    return Optional.of(new Header(offsets, checksums));
  }

  /// Returns the encrypted blocks of a whole entry, which share its array.
  ///
  /// @param length plaintext length of the chunk
  /// @return empty if the entry is malformed or a block fails its checksum
  public static Optional<List<ByteBuffer>> blocks(
      ByteBuffer entry, ChunkId chunk, int length, int blockBytes) {
    Header header = header(entry, chunk, length, blockBytes).orElse(null);
    if (header == null || header.offset(header.blocks()) != entry.remaining()) {
      return Optional.empty();
    }
    List<ByteBuffer> blocks = new ArrayList<>(header.blocks());
    for (int i = 0; i < header.blocks(); i++) {
      ByteBuffer block = entry.slice(entry.position() + header.offset(i), header.length(i));
      CRC32C crc = new CRC32C();
      crc.update(block.duplicate());
      if ((int) crc.getValue() != header.checksum(i)) {
        return Optional.empty();
      }
      blocks.add(block);
    }
    return Optional.of(blocks);
  }
}
