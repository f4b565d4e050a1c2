package io.skerry.storage.chunk;

import java.nio.ByteBuffer;

/// One encrypted block: ciphertext and authentication tag.
///
/// @param checksum CRC-32C of `bytes`
/// @param bytes the data between position and limit; must be copied if needed after the call that
///   receives it
public record EncryptedBlock(int number, int checksum, ByteBuffer bytes) {}
