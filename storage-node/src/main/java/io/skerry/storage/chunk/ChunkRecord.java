package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ErrorCode;

/// Describes a complete chunk that the node stores durably.
///
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks in order
/// @param blockBytes plaintext size of every block except the last
/// @param epoch the placement group's epoch when the chunk was written
public record ChunkRecord(
    ChunkKey key, int length, int checksum, int blockBytes, int epoch, long writtenAtMillis) {

  /// Returns this chunk's contribution to an anti-entropy digest.
  public ChunkDigest digest() {
    return ChunkDigest.of(key.chunk(), length, checksum);
  }

  public boolean matches(int otherLength, int otherChecksum) {
    return length == otherLength && checksum == otherChecksum;
  }

  /// @throws ChunkRefusedException `CHUNK_CONFLICT` if a repeated write has different data
  public void requireMatch(int otherLength, int otherChecksum) {
    if (!matches(otherLength, otherChecksum)) {
      throw new ChunkRefusedException(
          ErrorCode.CHUNK_CONFLICT, key + " already exists with different data");
    }
  }
}
