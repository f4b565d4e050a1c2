package io.skerry.storage.chunk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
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

  /// Copies blocks into a run with explicit lengths, and computes their checksums.
  public static EncryptedRun concat(int firstBlock, List<ByteBuffer> blocks) {
    List<Integer> lengths = blocks.stream().map(ByteBuffer::remaining).toList();
    ByteBuffer payload = ByteBuffer.allocate(sum(lengths));
    blocks.forEach(block -> payload.put(block.duplicate()));
    return new EncryptedRun(
        firstBlock, blocks.stream().map(Checksums::of).toList(), lengths, payload.flip());
  }

  /// Returns the number of the first block after this run.
  public int endBlock() {
    return firstBlock + checksums.size();
  }

  /// Returns the blocks from `from` up to `to`, exclusive, without copying them. Requires explicit
  /// lengths.
  public EncryptedRun slice(int from, int to) {
    int skipped = from - firstBlock;
    List<Integer> sliceLengths = lengths.subList(skipped, to - firstBlock);
    return new EncryptedRun(
        from,
        checksums.subList(skipped, to - firstBlock),
        sliceLengths,
        payload.slice(payload.position() + sum(lengths.subList(0, skipped)), sum(sliceLengths)));
  }

  /// Returns a view of each block. Requires explicit lengths.
  public List<ByteBuffer> blocks() {
    List<ByteBuffer> blocks = new ArrayList<>(lengths.size());
    int position = payload.position();
    for (int length : lengths) {
      blocks.add(payload.slice(position, length));
      position += length;
    }
    return blocks;
  }

  private static int sum(List<Integer> numbers) {
    return numbers.stream().mapToInt(Integer::intValue).sum();
  }
}
