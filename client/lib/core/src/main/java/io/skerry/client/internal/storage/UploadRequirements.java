package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.WriteQuorum;

/// The block size and durability requirements of an upload.
///
/// @param blockBytes plaintext bytes per block
/// @param waitForAllReplicas whether to wait for every replica
/// @param expectedBytes an estimate of the chunk's stored size, or 0 if unknown
public record UploadRequirements(
    int blockBytes, WriteQuorum quorum, boolean waitForAllReplicas, int expectedBytes) {
  /// Describes an upload of unknown size.
  public UploadRequirements(int blockBytes, WriteQuorum quorum, boolean waitForAllReplicas) {
    this(blockBytes, quorum, waitForAllReplicas, 0);
  }

  /// Returns these requirements with a size estimate.
  public UploadRequirements expecting(int bytes) {
    return new UploadRequirements(blockBytes, quorum, waitForAllReplicas, bytes);
  }
}
