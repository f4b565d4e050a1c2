package io.skerry.storage.testing;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.EncryptedRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;

/// Random bytes laid out as an encrypted chunk, which a storage node cannot distinguish from real
/// ciphertext.
///
/// @param length plaintext length in bytes
public record TestChunk(int length, int blockBytes, List<ByteBuffer> blocks) {
  /// The generator polynomial of CRC-32C. XORing it into data at any offset preserves the CRC.
  private static final byte[] CRC_POLYNOMIAL = HexFormat.of().parseHex("f176ec0501");

  public static TestChunk random(long seed, int length, int blockBytes) {
    Random random = new Random(seed);
    List<ByteBuffer> blocks = new ArrayList<>();
    for (int block = 0; block < BlockLayout.blocks(length, blockBytes); block++) {
      int plain = BlockLayout.plainBytes(length, blockBytes, block);
      byte[] encrypted = new byte[plain + BlockLayout.TAG_BYTES];
      random.nextBytes(encrypted);
      blocks.add(ByteBuffer.wrap(encrypted));
    }
    return new TestChunk(length, blockBytes, blocks);
  }

  /// Returns a chunk in which every other block is shortened as if compressed.
  public static TestChunk compressed(long seed, int length, int blockBytes) {
    TestChunk chunk = random(seed, length, blockBytes);
    List<ByteBuffer> blocks = new ArrayList<>(chunk.blocks());
    for (int block = 0; block < blocks.size(); block += 2) {
      ByteBuffer whole = blocks.get(block);
      blocks.set(block, whole.slice(0, Math.max(17, whole.remaining() / (2 + block))));
    }
    return new TestChunk(length, blockBytes, blocks);
  }

  /// Returns a chunk whose last block differs, but whose block and chunk checksums are the same.
  public TestChunk forged() {
    ByteBuffer last = ByteBuffer.allocate(blocks.getLast().remaining());
    last.put(blocks.getLast().duplicate()).flip();
    for (int i = 0; i < CRC_POLYNOMIAL.length; i++) {
      last.array()[i] ^= CRC_POLYNOMIAL[i];
    }
    List<ByteBuffer> altered = new ArrayList<>(blocks);
    altered.set(blocks.size() - 1, last);
    return new TestChunk(length, blockBytes, altered);
  }

  /// Uses SHA-512, because on most machines the cluster tests use only SHA-256.
  public CiphertextDigest digest() {
    CiphertextDigest.Hasher hasher = CiphertextDigest.Algorithm.SHA_512.hasher(blockBytes);
    blocks.forEach(block -> hasher.addBlock(block.array(), block.arrayOffset(), block.remaining()));
    return hasher.finish();
  }

  public int checksum() {
    CRC32C crc = new CRC32C();
    blocks.forEach(block -> crc.update(block.duplicate()));
    return (int) crc.getValue();
  }

  public static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }

  /// Returns consecutive blocks in the form that a frame carries.
  public EncryptedRun run(int first, int count) {
    List<Integer> checksums = new ArrayList<>();
    List<Integer> lengths = new ArrayList<>();
    ByteBuffer payload = ByteBuffer.allocate(count * (blockBytes + BlockLayout.TAG_BYTES));
    for (ByteBuffer block : blocks.subList(first, first + count)) {
      checksums.add(checksum(block));
      lengths.add(block.remaining());
      payload.put(block.duplicate());
    }
    int last = Math.min(length, (first + count) * blockBytes);
    boolean uncompressed =
        payload.position() == last - first * blockBytes + count * BlockLayout.TAG_BYTES;
    return new EncryptedRun(first, checksums, uncompressed ? List.of() : lengths, payload.flip());
  }

  /// Stores the chunk and waits until it is durable.
  public ChunkRecord storeIn(ChunkStore store, ChunkKey key) {
    return storeIn(store, key, length);
  }

  /// Stores the chunk with a size estimate that may be wrong.
  public ChunkRecord storeIn(ChunkStore store, ChunkKey key, int expectedBytes) {
    try (ChunkWrite write = store.write(key, blockBytes, 1)) {
      write.expectLength(expectedBytes);
      for (int block = 0; block < blocks.size(); block++) {
        ByteBuffer bytes = blocks.get(block);
        write.append(new EncryptedBlock(block, checksum(bytes), bytes.duplicate()));
      }
      return write.commit(length, checksum()).join();
    }
  }
}
