package io.skerry.client.internal.storage;

/// The block size and durability requirements of an upload.
///
/// @param blockBytes plaintext bytes per block
/// @param minReplicas the write quorum
/// @param waitForAllReplicas whether to wait for every replica
public record UploadRequirements(int blockBytes, int minReplicas, boolean waitForAllReplicas) {}
