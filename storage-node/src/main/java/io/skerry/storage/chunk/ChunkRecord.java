package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ErrorCode;
import java.util.OptionalInt;

/// Describes a complete chunk that the node stores durably.
///
/// @param length plaintext length in bytes
/// @param checksum CRC-32C of all encrypted blocks in order
/// @param blockBytes plaintext size of every block except the last
/// @param epoch the placement group's epoch when the chunk was written
/// @param family for a bulk chunk, the number of the column family that contains its SST file
public record ChunkRecord(
    ChunkKey key,
    int length,
    int checksum,
    int blockBytes,
    int epoch,
    OptionalInt family,
    long writtenAtMillis) {

  /// Returns whether the blocks were ingested as an SST file, bypassing the write-ahead log.
  public boolean isBulk() {
    return family.isPresent();
  }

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
