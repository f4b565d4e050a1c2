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

/// P4: blocks that are compressed before they are sealed come back, and nobody can pass off
/// anything else as one.
final class CompressedBlocksTest {
  private static final int BLOCK = 4096;
  private static final ChunkId CHUNK = new ChunkId(0x0000_1234_5678_0001L, 42);
  private static final ChunkId OTHER = new ChunkId(0x0000_1234_5678_0001L, 43);

  /// 4,096 times the letter x as version 0.1 sealed them.
  private static final String KEPT =
      "1fffffb7d0f9b0f35b8bb3c549786f6352372f6c944a3c6ffd3694476512cb45a4a322";

  private static final byte[] KEY = new byte[32];

  static {
    for (int i = 0; i < KEY.length; i++) {
      KEY[i] = (byte) i;
    }
  }

  private static BlockCompressor compressor() {
    return new BlockCompressor(Compression.ZSTD.number());
  }

  private static byte[] text(int length) {
    byte[] line =
        "2026-12-18 10:00:00 INFO a line of a log, number 0000\n".getBytes(StandardCharsets.UTF_8);
    byte[] text = new byte[length];
    for (int at = 0; at < length; at++) {
      text[at] = (byte) (line[at % line.length] + (at % line.length == 52 ? at / 53 % 10 : 0));
    }
    return text;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static byte[] opened(EncryptedChunk chunk, ChunkId id) throws UnreadableBlockException {
    PlaintextBlocks plain =
        new PlaintextBlocks(new ChunkCipher(KEY, id), new byte[chunk.length()], 0);
    for (BlockRun frame : chunk.frames()) {
      int at = frame.offset();
      for (int i = 0; i < frame.blocks(); i++) {
        int block = frame.firstBlock() + i;
        int bytes = BlockLayout.plainBytes(chunk.length(), BLOCK, block);
        int size = frame.hasLengths() ? frame.length(i) : bytes + BlockLayout.TAG_BYTES;
        assertTrue(plain.add(block, ByteBuffer.wrap(frame.bytes(), at, size), bytes));
        at += size;
      }
    }
    return plain.bytes();
  }

  @Test
  void contentsOfAllKindsComeBackAlsoWhenTheyAreSealedAgain() throws Exception {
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
      byte[] around = new byte[content.length + 7];
      System.arraycopy(content, 0, around, 3, content.length);
      ChunkCipher cipher = new ChunkCipher(KEY, CHUNK);
      EncryptedChunk chunk = new EncryptedChunk(cipher, BLOCK, new ArrayPool(0), compressor());
      int first = Math.min(content.length, 2 * BLOCK);
      chunk.add(around, 3, first);
      if (first < content.length) {
        chunk.add(around, 3 + first, content.length - first);
      }
      long encryptedBytes = chunk.summary().encryptedBytes();
      assertArrayEquals(content, opened(chunk, CHUNK));
      chunk.reencrypt(new ChunkCipher(KEY, OTHER));
      assertArrayEquals(content, opened(chunk, OTHER));
      assertEquals(encryptedBytes, chunk.summary().encryptedBytes());
    }
  }

  @Test
  void onlyWhatShrinksIsCompressedAndOthersAreTriedRarely() {
    byte[] target = new byte[2 * BLOCK];
    BlockCompressor compressor = compressor();
    assertTrue(compressor.compress(text(BLOCK), 0, BLOCK, target, 0) < BLOCK / 4);
    assertEquals(0, compressor.compress(text(100), 0, 100, target, 0), "nothing to save");
    int before = 0;
    for (int i = 0; i < 31; i++) {
      before += compressor.compress(random(BLOCK), 0, BLOCK, target, 0);
    }
    assertEquals(0, before);
    int passed = 0;
    while (compressor.compress(text(BLOCK), 0, BLOCK, target, 0) == 0) {
      passed++;
    }
    assertTrue(passed > 5 && passed < 16, "blocks that were let pass: " + passed);
    assertTrue(compressor.compress(text(BLOCK), 0, BLOCK, target, 0) > 0);
    assertEquals(0, BlockCompressor.NONE.compress(text(BLOCK), 0, BLOCK, target, 0));
    assertEquals(0, new BlockCompressor(77).compress(text(BLOCK), 0, BLOCK, target, 0));
  }

  private static byte[] encryptedFrame(byte[] frame) {
    byte[] encrypted = new byte[frame.length + BlockLayout.TAG_BYTES];
    cipher().encryptCompressed(3, ByteBuffer.wrap(frame), encrypted, 0);
    return encrypted;
  }

  /// Java refuses to seal the same block twice in turn.
  private static ChunkCipher cipher() {
    new ChunkCipher(KEY, OTHER).encrypt(9, ByteBuffer.allocate(1), new byte[17], 0);
    return new ChunkCipher(KEY, CHUNK);
  }

  private static byte[] compressed(byte[] plain) {
    byte[] target = new byte[plain.length + 1024];
    return Arrays.copyOf(target, Zstandard.compress(plain, 0, plain.length, target, 0));
  }

  private static boolean opens(byte[] encrypted, int plainBytes) throws UnreadableBlockException {
    PlaintextBlocks plain =
        new PlaintextBlocks(new ChunkCipher(KEY, CHUNK), new byte[2 * BLOCK], 0);
    return plain.add(3, ByteBuffer.wrap(encrypted), plainBytes);
  }

  @Test
  void blocksOfAnotherLengthOrKindAreNotWhatWasSealed() throws Exception {
    byte[] frame = compressed(text(BLOCK));
    byte[] encrypted = encryptedFrame(frame);
    assertTrue(opens(encrypted, BLOCK));
    assertFalse(opens(Arrays.copyOf(encrypted, encrypted.length - 1), BLOCK));
    assertFalse(opens(Arrays.copyOf(encrypted, encrypted.length + 1), BLOCK));
    assertFalse(opens(Arrays.copyOf(encrypted, BlockLayout.TAG_BYTES), BLOCK));
    assertFalse(opens(new byte[0], BLOCK));
    assertFalse(opens(encrypted, frame.length), "as a block that was not compressed");
    byte[] plain = new byte[100 + BlockLayout.TAG_BYTES];
    cipher().encrypt(3, ByteBuffer.wrap(random(100)), plain, 0);
    assertTrue(opens(plain, 100));
    assertFalse(opens(plain, 200), "as one that was");
  }

  @Test
  void whatAWriterSealedWronglyIsRefusedWithoutTakingMemoryForIt() {
    byte[] bomb = compressed(new byte[64 << 20]);
    assertTrue(bomb.length < BLOCK);
    for (byte[] frame :
        List.of(bomb, compressed(text(BLOCK + 1)), compressed(text(BLOCK - 1)), random(50))) {
      UnreadableBlockException e =
          assertThrows(UnreadableBlockException.class, () -> opens(encryptedFrame(frame), BLOCK));
      assertEquals(ErrorCode.CHECKSUM_MISMATCH, e.code());
    }
  }

  @Test
  void p4FormatIsPinned() throws Exception {
    byte[] content = new byte[BLOCK];
    Arrays.fill(content, (byte) 'x');
    PlaintextBlocks plain = new PlaintextBlocks(new ChunkCipher(KEY, CHUNK), new byte[BLOCK], 0);
    ByteBuffer kept = ByteBuffer.wrap(HexFormat.of().parseHex(KEPT));
    assertTrue(
        plain.add(3, kept, BLOCK),
        () -> "now " + HexFormat.of().formatHex(encryptedFrame(compressed(content))));
    assertArrayEquals(content, plain.bytes());
  }
}
