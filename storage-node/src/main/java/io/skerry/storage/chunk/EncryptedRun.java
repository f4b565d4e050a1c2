package io.skerry.storage.chunk;

import java.nio.ByteBuffer;
import java.util.List;

/// Consecutive encrypted blocks of a chunk, as carried by one frame.
///
/// @param checksums CRC-32C of each block
/// @param lengths encrypted size of each block if any is compressed; otherwise empty, and all
///   blocks except the chunk's last are full-size
/// @param payload the concatenated blocks
public record EncryptedRun(
    int firstBlock, List<Integer> checksums, List<Integer> lengths, ByteBuffer payload) {
  public EncryptedRun {
    checksums = List.copyOf(checksums);
    lengths = List.copyOf(lengths);
  }

  /// Creates a run of uncompressed blocks.
  public EncryptedRun(int firstBlock, List<Integer> checksums, ByteBuffer payload) {
    this(firstBlock, checksums, List.of(), payload);
  }
}
