package io.skerry.client.internal.storage;

/// What an upload waits for.
///
/// @param blockBytes plaintext bytes of a block
/// @param minCopies receipts without which it has failed
/// @param allReceipts whether it waits for every member
public record UploadTerms(int blockBytes, int minCopies, boolean allReceipts) {}
