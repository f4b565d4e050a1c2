package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkReceipt;

/// A receipt with the node's signature.
@SuppressWarnings("ArrayRecordComponent") // the array is never modified
public record SignedReceipt(ChunkReceipt receipt, int keyVersion, byte[] mac) {}
