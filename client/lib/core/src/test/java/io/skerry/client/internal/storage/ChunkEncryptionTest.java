package io.skerry.client.internal.storage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.internal.crypto.BlockCompressor;
import io.skerry.client.internal.crypto.ChunkCipher;
import io.skerry.client.internal.crypto.ContentKey;
import io.skerry.client.internal.crypto.ParallelHasher;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.CiphertextDigest.Algorithm;
import io.skerry.proto.types.NativeCrypto;
import io.skerry.transport.marshal.ArrayPool;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// P4: blocks are encrypted, and modified, moved or swapped ciphertext fails authentication.
final class ChunkEncryptionTest {
  private static final ChunkId CHUNK = new ChunkId(0x0000_1234_5678_0001L, 42);
  private static final ChunkSalt SALT = new ChunkSalt(0x2021222324252627L, 0x28292a2b2c2d2e2fL);

  /// Random per test, because the JDK's GCM cipher rejects reuse of a key and nonce.
  private final byte[] key = new byte[32];

  ChunkEncryptionTest() {
    new Random().nextBytes(key);
  }

  private byte[] encrypt(ChunkId chunk, int block, byte[] plain) {
    byte[] encrypted = new byte[plain.length + BlockLayout.TAG_BYTES];
    new ChunkCipher(key, chunk, SALT).encrypt(block, ByteBuffer.wrap(plain), encrypted, 0);
    return encrypted;
  }

  private boolean decrypts(ChunkId chunk, int block, byte[] encrypted) {
    byte[] plain = new byte[encrypted.length - BlockLayout.TAG_BYTES];
    return new ChunkCipher(key, chunk, SALT).decrypt(block, ByteBuffer.wrap(encrypted), plain, 0);
  }

  @Test
  void p4FormatIsPinned() {
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) i;
    }
    byte[] encrypted = encrypt(CHUNK, 3, "skerry".getBytes(StandardCharsets.US_ASCII));
    assertEquals(
        "e60054bb1092b57fad1adc5dfb5a2fc2c3f37abdc43e", HexFormat.of().formatHex(encrypted));
  }

  @Test
  void digestFormatIsPinned() {
    assertDigest(
        Algorithm.SHA_256, "3ad027ddd5c48fa2d2229d50054776021269e08c4c595927e5914a5f8f756208");
    assertDigest(
        Algorithm.SHA_512, "5e7ae07f76a228905b1d7a4fd58b18a934cfd6dfda64712c45d7d2a8cd2176b1");
  }

  private static void assertDigest(Algorithm algorithm, String expected) {
    ParallelHasher hasher = new ParallelHasher(algorithm);
    hasher.add(new byte[] {1, 2, 3, 4}, new int[] {3, 1});
    assertEquals(expected, hasher.digest(4096).toString());
    assertEquals(algorithm, hasher.digest(4096).algorithm());
  }

  @Test
  void p4RetryHasANewSaltAndTheDigestOfItsOwnBlocks() {
    var unused = NativeCrypto.SHARED.provider(NativeCrypto.LOAD_THRESHOLD_BYTES);
    await().atMost(Duration.ofMinutes(1)).until(NativeCrypto.SHARED::isLoadFinished);
    ContentKey fileKey = new ContentKey(ByteString.copyFrom(key));
    EncryptedChunk chunk =
        new EncryptedChunk(fileKey.newCipher(CHUNK), 4096, new ArrayPool(0), BlockCompressor.NONE);
    for (int i = 0; i < 1_000; i++) {
      chunk.add(new byte[4096], 0, 4096);
    }
    ChunkSalt salt = chunk.salt();
    CiphertextDigest digest = chunk.digest();
    assertEquals(sequentialDigest(chunk), digest);

    chunk.reencrypt(fileKey.newCipher(CHUNK));
    assertNotEquals(salt, chunk.salt());
    assertNotEquals(digest, chunk.digest());
    assertEquals(sequentialDigest(chunk), chunk.digest());
  }

  private static CiphertextDigest sequentialDigest(EncryptedChunk chunk) {
    CiphertextDigest.Hasher hasher = chunk.digestAlgorithm().hasher(4096);
    chunk.frames().forEach(frame -> hasher.addBlock(frame.bytes(), frame.offset(), frame.length()));
    return hasher.finish();
  }

  @Test
  void p4AllLengthsRoundTrip() {
    Random random = new Random(7);
    for (int length : new int[] {0, 1, 15, 16, 17, 4096, 65_535, 65_536}) {
      byte[] plain = new byte[length];
      random.nextBytes(plain);
      byte[] encrypted = encrypt(CHUNK, length, plain);
      byte[] decrypted = new byte[length];
      assertTrue(
          new ChunkCipher(key, CHUNK, SALT)
              .decrypt(length, ByteBuffer.wrap(encrypted), decrypted, 0));
      assertArrayEquals(plain, decrypted);
    }
  }

  @Test
  void p4CiphertextContainsNoPlaintext() {
    byte[] plain = "0123456789abcdef".repeat(64).getBytes(StandardCharsets.US_ASCII);
    String encrypted = new String(encrypt(CHUNK, 0, plain), StandardCharsets.ISO_8859_1);
    assertFalse(encrypted.contains("0123"));
  }

  @Test
  void p4AnyChangedBitIsDetected() {
    byte[] encrypted = encrypt(CHUNK, 1, new byte[100]);
    IntStream.range(0, encrypted.length * 8)
        .forEach(bit -> {
          byte[] changed = encrypted.clone();
          changed[bit / 8] ^= (byte) (1 << bit % 8);
          assertFalse(decrypts(CHUNK, 1, changed), "bit " + bit);
        });
  }

  @Test
  void p4BlocksCannotBeSwapped() {
    byte[] first = encrypt(CHUNK, 0, new byte[4096]);
    assertTrue(decrypts(CHUNK, 0, first));
    assertFalse(decrypts(CHUNK, 1, first));
    assertFalse(decrypts(new ChunkId(CHUNK.high(), 43), 0, first));
    assertFalse(decrypts(CHUNK, 0, Arrays.copyOf(first, first.length - 1)));
  }

  @Test
  void p4EqualBlocksHaveDifferentCiphertext() {
    byte[] plain = new byte[4096];
    assertFalse(Arrays.equals(encrypt(CHUNK, 0, plain), encrypt(CHUNK, 1, plain)));
    assertFalse(
        Arrays.equals(encrypt(CHUNK, 0, plain), encrypt(new ChunkId(CHUNK.high(), 43), 0, plain)));
  }
}
