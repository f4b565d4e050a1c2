package io.skerry.storage.chunk;

import java.nio.ByteBuffer;
import java.util.List;

/// Consecutive sealed blocks of a chunk, as a frame carries them.
///
/// @param checksums CRC-32C of each block
/// @param lengths sealed bytes of each block, where one was compressed; otherwise empty, and all
///   are full but for the last of the chunk
/// @param payload the blocks, one behind the other
public record EncryptedRun(
    int firstBlock, List<Integer> checksums, List<Integer> lengths, ByteBuffer payload) {
  public EncryptedRun {
    checksums = List.copyOf(checksums);
    lengths = List.copyOf(lengths);
  }

  /// Blocks of which none was compressed.
  public EncryptedRun(int firstBlock, List<Integer> checksums, ByteBuffer payload) {
    this(firstBlock, checksums, List.of(), payload);
  }
}
