package io.skerry.client.internal.storage;

/// What an upload waits for.
///
/// @param blockBytes plaintext bytes of a block
/// @param minReplicas receipts without which it has failed
/// @param allReceipts whether it waits for every member
public record UploadRequirements(int blockBytes, int minReplicas, boolean allReceipts) {}
