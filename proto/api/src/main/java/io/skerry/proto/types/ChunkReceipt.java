package io.skerry.proto.types;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import java.nio.ByteBuffer;

/// A storage node's confirmation that it has stored a chunk durably. Its {@link #canonicalBytes}
/// are signed with the node's receipt key ({@link Macs#sign}). Immutable.
///
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks, in order
/// @param forwardedDigest digest of the stored blocks if another storage node forwarded the write,
///   otherwise `NONE`
public record ChunkReceipt(
    @JsonAs(TEXT) long incarnation,
    int pg,
    int epoch,
    int node,
    ChunkId chunk,
    int length,
    int checksum,
    CiphertextDigest forwardedDigest) {
  /// Creates a receipt for a chunk that came directly from its writer, or was fetched and verified.
  public ChunkReceipt(
      long incarnation, int pg, int epoch, int node, ChunkId chunk, int length, int checksum) {
    this(incarnation, pg, epoch, node, chunk, length, checksum, CiphertextDigest.NONE);
  }

  /// Returns whether the node received other data from a relay than the writer sent.
  public boolean contradicts(CiphertextDigest written) {
    return !forwardedDigest.equals(CiphertextDigest.NONE) && !forwardedDigest.equals(written);
  }

  /// Returns the bytes to sign, big-endian: format tag 2, incarnation, pg, epoch, node, chunk ID,
  /// length, checksum and the digest, if any.
  public byte[] canonicalBytes() {
    byte[] digest = forwardedDigest.toBytes();
    return ByteBuffer.allocate(1 + 8 + 12 + ChunkId.BYTES + 8 + digest.length)
        .put((byte) 2)
        .putLong(incarnation)
        .putInt(pg)
        .putInt(epoch)
        .putInt(node)
        .putLong(chunk.high())
        .putLong(chunk.low())
        .putInt(length)
        .putInt(checksum)
        .put(digest)
        .array();
  }
}
