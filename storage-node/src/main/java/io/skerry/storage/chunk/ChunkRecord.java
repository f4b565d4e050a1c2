package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkDigest;
import java.util.OptionalInt;

/// A sealed chunk that the node holds durably.
///
/// @param length bytes of plaintext
/// @param checksum CRC-32C of all sealed blocks in order
/// @param blockBytes plaintext bytes of every block but the last
/// @param epoch of the placement group when it was written
/// @param family number of the column family that has its file, if it is a bulk chunk
public record ChunkRecord(
    ChunkKey key,
    int length,
    int checksum,
    int blockBytes,
    int epoch,
    OptionalInt family,
    long writtenAtMillis) {

  /// Whether its blocks came as one ingested file, not through the write-ahead log.
  public boolean bulk() {
    return family.isPresent();
  }

  /// What it adds to a digest.
  public ChunkDigest digest() {
    return ChunkDigest.of(key.chunk(), length, checksum);
  }

  /// Whether somebody who brings these bytes brings what is here already.
  public boolean same(int otherLength, int otherChecksum) {
    return length == otherLength && checksum == otherChecksum;
  }
}
