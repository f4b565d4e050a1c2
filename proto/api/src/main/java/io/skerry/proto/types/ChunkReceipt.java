package io.skerry.proto.types;

import java.nio.ByteBuffer;

/// A storage node's confirmation that it has stored a chunk durably. Its {@link #canonicalBytes}
/// are signed with the node's receipt key ({@link Macs#sign}). Immutable.
///
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks, in order
public record ChunkReceipt(
    long incarnation, int pg, int epoch, int node, ChunkId chunk, int length, int checksum) {

  /// Returns the bytes to sign, big-endian: format tag 2, incarnation, pg, epoch, node, chunk ID,
  /// length, checksum.
  public byte[] canonicalBytes() {
    return ByteBuffer.allocate(1 + 8 + 12 + ChunkId.BYTES + 8)
        .put((byte) 2)
        .putLong(incarnation)
        .putInt(pg)
        .putInt(epoch)
        .putInt(node)
        .putLong(chunk.high())
        .putLong(chunk.low())
        .putInt(length)
        .putInt(checksum)
        .array();
  }
}
