package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.proto.types.CiphertextDigest.Algorithm;

/// The block size and durability requirements of an upload.
///
/// @param blockBytes plaintext bytes per block
/// @param waitForAllReplicas whether to wait for every replica
/// @param expectedBytes an estimate of the chunk's stored size, or 0 if unknown
/// @param digest the algorithm of the digests that forwarded replicas report
public record UploadRequirements(
    int blockBytes,
    WriteQuorum quorum,
    boolean waitForAllReplicas,
    int expectedBytes,
    Algorithm digest) {
  /// Describes an upload of unknown size.
  public UploadRequirements(int blockBytes, WriteQuorum quorum, boolean waitForAllReplicas) {
    this(blockBytes, quorum, waitForAllReplicas, 0, Algorithm.SHA_256);
  }

  /// Returns these requirements with a size estimate.
  public UploadRequirements expecting(int bytes) {
    return new UploadRequirements(blockBytes, quorum, waitForAllReplicas, bytes, digest);
  }

  /// Returns these requirements with the algorithm of the chunk's digest.
  public UploadRequirements withDigest(Algorithm algorithm) {
    return new UploadRequirements(blockBytes, quorum, waitForAllReplicas, expectedBytes, algorithm);
  }
}
