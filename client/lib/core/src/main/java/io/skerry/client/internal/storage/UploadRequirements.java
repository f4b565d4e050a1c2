package io.skerry.client.internal.storage;

/// The block size and durability requirements of an upload.
///
/// @param blockBytes plaintext bytes per block
/// @param minReplicas the write quorum
/// @param waitForAllReplicas whether to wait for every replica
/// @param expectedBytes an estimate of the chunk's stored size, or 0 if unknown
public record UploadRequirements(
    int blockBytes, int minReplicas, boolean waitForAllReplicas, int expectedBytes) {
  /// Describes an upload of unknown size.
  public UploadRequirements(int blockBytes, int minReplicas, boolean waitForAllReplicas) {
    this(blockBytes, minReplicas, waitForAllReplicas, 0);
  }

  /// Returns these requirements with a size estimate.
  public UploadRequirements expecting(int bytes) {
    return new UploadRequirements(blockBytes, minReplicas, waitForAllReplicas, bytes);
  }
}
