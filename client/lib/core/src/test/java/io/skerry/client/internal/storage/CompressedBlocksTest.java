package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.internal.crypto.BlockCompressor;
import io.skerry.client.internal.crypto.ChunkCipher;
import io.skerry.client.internal.crypto.PlaintextBlocks;
import io.skerry.client.internal.crypto.UnreadableBlockException;
import io.skerry.client.internal.crypto.Zstandard;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.marshal.ArrayPool;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// P4: compressed and encrypted blocks round-trip, and tampering is detected.
final class CompressedBlocksTest {
  private static final int BLOCK = 4096;
  private static final ChunkId CHUNK = new ChunkId(0x0000_1234_5678_0001L, 42);
  private static final ChunkSalt SALT = new ChunkSalt(0x2021222324252627L, 0x28292a2b2c2d2e2fL);
  private static final ChunkId OTHER = new ChunkId(0x0000_1234_5678_0001L, 43);

  /// 4,096 bytes of `x`, compressed and encrypted by version 0.1.
  private static final String GOLDEN_BLOCK =
      "bdde1e3402eb2c44494e1fa0a0918014785bceae66a058283d435ebf05cb673a3bd5c9";

  /// Random per test, because the JDK's GCM cipher rejects reuse of a key and nonce.
  private final byte[] key = new byte[32];

  CompressedBlocksTest() {
    new Random().nextBytes(key);
  }

  private BlockCompressor compressor() {
    return new BlockCompressor(Compression.ZSTD.number());
  }

  private byte[] text(int length) {
    byte[] line =
        "2026-12-18 10:00:00 INFO a line of a log, number 0000\n".getBytes(StandardCharsets.UTF_8);
    byte[] text = new byte[length];
    for (int offset = 0; offset < length; offset++) {
      text[offset] =
          (byte) (line[offset % line.length] + (offset % line.length == 52 ? offset / 53 % 10 : 0));
    }
    return text;
  }

  private byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private byte[] decrypt(EncryptedChunk chunk, ChunkId id) throws UnreadableBlockException {
    PlaintextBlocks plain =
        new PlaintextBlocks(new ChunkCipher(key, id, SALT), new byte[chunk.length()], 0);
    for (BlockRun frame : chunk.frames()) {
      int offset = frame.offset();
      for (int i = 0; i < frame.blocks(); i++) {
        int block = frame.firstBlock() + i;
        int bytes = BlockLayout.plainBytes(chunk.length(), BLOCK, block);
        int size = frame.hasLengths() ? frame.length(i) : bytes + BlockLayout.TAG_BYTES;
        assertTrue(plain.add(block, ByteBuffer.wrap(frame.bytes(), offset, size), bytes));
        offset += size;
      }
    }
    return plain.bytes();
  }

  @Test
  void roundTripsBeforeAndAfterReencryption() throws Exception {
    byte[] half = Arrays.copyOf(text(3 * BLOCK), 6 * BLOCK);
    System.arraycopy(random(3 * BLOCK), 0, half, 3 * BLOCK, 3 * BLOCK);
    for (byte[] content :
        List.of(
            new byte[1],
            text(700),
            text(BLOCK),
            random(3 * BLOCK + 1),
            text(5 * BLOCK + 13),
            half)) {
      byte[] padded = new byte[content.length + 7];
      System.arraycopy(content, 0, padded, 3, content.length);
      ChunkCipher cipher = new ChunkCipher(key, CHUNK, SALT);
      EncryptedChunk chunk = new EncryptedChunk(cipher, BLOCK, new ArrayPool(0), compressor());
      int first = Math.min(content.length, 2 * BLOCK);
      chunk.add(padded, 3, first);
      if (first < content.length) {
        chunk.add(padded, 3 + first, content.length - first);
      }
      long encryptedBytes = chunk.summary().encryptedBytes();
      assertArrayEquals(content, decrypt(chunk, CHUNK));
      chunk.reencrypt(new ChunkCipher(key, OTHER, SALT));
      assertArrayEquals(content, decrypt(chunk, OTHER));
      assertEquals(encryptedBytes, chunk.summary().encryptedBytes());
    }
  }

  @Test
  void backsOffOnIncompressibleData() {
    byte[] target = new byte[2 * BLOCK];
    BlockCompressor compressor = compressor();
    assertTrue(compressor.compress(text(BLOCK), 0, BLOCK, target, 0) < BLOCK / 4);
    assertEquals(0, compressor.compress(text(100), 0, 100, target, 0), "too small to compress");
    int compressedBytes = 0;
    for (int i = 0; i < 31; i++) {
      compressedBytes += compressor.compress(random(BLOCK), 0, BLOCK, target, 0);
    }
    assertEquals(0, compressedBytes);
    int skipped = 0;
    while (compressor.compress(text(BLOCK), 0, BLOCK, target, 0) == 0) {
      skipped++;
    }
    assertTrue(skipped > 5 && skipped < 16, "blocks skipped: " + skipped);
    assertTrue(compressor.compress(text(BLOCK), 0, BLOCK, target, 0) > 0);
    assertEquals(0, BlockCompressor.NONE.compress(text(BLOCK), 0, BLOCK, target, 0));
    assertEquals(0, new BlockCompressor(77).compress(text(BLOCK), 0, BLOCK, target, 0));
  }

  private byte[] encryptedFrame(byte[] frame) {
    byte[] encrypted = new byte[frame.length + BlockLayout.TAG_BYTES];
    cipher().encryptCompressed(3, ByteBuffer.wrap(frame), encrypted, 0);
    return encrypted;
  }

  /// Encrypts a dummy block first, because the JDK rejects consecutive use of the same key and
  /// nonce.
  private ChunkCipher cipher() {
    new ChunkCipher(key, OTHER, SALT).encrypt(9, ByteBuffer.allocate(1), new byte[17], 0);
    return new ChunkCipher(key, CHUNK, SALT);
  }

  private byte[] compressed(byte[] plain) {
    byte[] target = new byte[plain.length + 1024];
    return Arrays.copyOf(target, Zstandard.compress(plain, 0, plain.length, target, 0));
  }

  private boolean decrypts(byte[] encrypted, int plainBytes) throws UnreadableBlockException {
    PlaintextBlocks plain =
        new PlaintextBlocks(new ChunkCipher(key, CHUNK, SALT), new byte[2 * BLOCK], 0);
    return plain.add(3, ByteBuffer.wrap(encrypted), plainBytes);
  }

  @Test
  void wrongLengthOrEncodingFailsAuthentication() throws Exception {
    byte[] frame = compressed(text(BLOCK));
    byte[] encrypted = encryptedFrame(frame);
    assertTrue(decrypts(encrypted, BLOCK));
    assertFalse(decrypts(Arrays.copyOf(encrypted, encrypted.length - 1), BLOCK));
    assertFalse(decrypts(Arrays.copyOf(encrypted, encrypted.length + 1), BLOCK));
    assertFalse(decrypts(Arrays.copyOf(encrypted, BlockLayout.TAG_BYTES), BLOCK));
    assertFalse(decrypts(new byte[0], BLOCK));
    assertFalse(decrypts(encrypted, frame.length), "compressed block read as uncompressed");
    byte[] plain = new byte[100 + BlockLayout.TAG_BYTES];
    cipher().encrypt(3, ByteBuffer.wrap(random(100)), plain, 0);
    assertTrue(decrypts(plain, 100));
    assertFalse(decrypts(plain, 200), "uncompressed block read as compressed");
  }

  @Test
  void rejectsMalformedFramesAndDecompressionBombs() {
    byte[] bomb = compressed(new byte[64 << 20]);
    assertTrue(bomb.length < BLOCK);
    for (byte[] frame :
        List.of(bomb, compressed(text(BLOCK + 1)), compressed(text(BLOCK - 1)), random(50))) {
      UnreadableBlockException e =
          assertThrows(
              UnreadableBlockException.class, () -> decrypts(encryptedFrame(frame), BLOCK));
      assertEquals(ErrorCode.CHECKSUM_MISMATCH, e.code());
    }
  }

  @Test
  void p4FormatIsPinned() throws Exception {
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) i;
    }
    byte[] content = new byte[BLOCK];
    Arrays.fill(content, (byte) 'x');
    PlaintextBlocks plain =
        new PlaintextBlocks(new ChunkCipher(key, CHUNK, SALT), new byte[BLOCK], 0);
    ByteBuffer golden = ByteBuffer.wrap(HexFormat.of().parseHex(GOLDEN_BLOCK));
    assertTrue(
        plain.add(3, golden, BLOCK),
        () -> "current encoding: " + HexFormat.of().formatHex(encryptedFrame(compressed(content))));
    assertArrayEquals(content, plain.bytes());
  }
}
