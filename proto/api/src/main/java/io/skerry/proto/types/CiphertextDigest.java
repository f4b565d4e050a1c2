package io.skerry.proto.types;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/// A collision-resistant digest of the encrypted blocks of a chunk or shard, including their order
/// and boundaries. The writer commits it, so that servers without the key can verify a copy (ADR
/// 0037). Immutable.
public record CiphertextDigest(long word0, long word1, long word2, long word3) {
  public static final int BYTES = 32;

  /// The value for inline chunks. It matches no data, and its encoding is empty.
  public static final CiphertextDigest NONE = new CiphertextDigest(0, 0, 0, 0);

  /// The hash function of a digest. The writer chooses it, and the digest's last bit records it.
  public enum Algorithm {
    SHA_256("SHA-256"),
    /// Faster than SHA-256 on a 64-bit CPU without SHA extensions.
    SHA_512("SHA-512");

    private final String standardName;

    Algorithm(String standardName) {
      this.standardName = standardName;
    }

    /// Returns the algorithm for new digests in this process. It can change once, when
    /// [NativeCrypto] has been loaded.
    public static Algorithm fastest() {
      return of(NativeCrypto.SHARED.isSha512Faster());
    }

    /// Decodes the `sha512` field of a message.
    public static Algorithm of(boolean sha512) {
      return sha512 ? SHA_512 : SHA_256;
    }

    /// Returns the hash of one encrypted block.
    public byte[] hashBlock(byte[] bytes, int offset, int length) {
      MessageDigest block = NativeCrypto.SHARED.digest(standardName, length);
      block.update(bytes, offset, length);
      return block.digest();
    }

    /// @param blockBytes plaintext size of a full block; part of the digest, because it determines
    ///   which blocks a node serves as compressed
    public Hasher hasher(int blockBytes) {
      return new Hasher(this, blockBytes);
    }
  }

  /// Decodes the result of [#toBytes].
  ///
  /// @throws IllegalArgumentException if the length is neither 0 nor [#BYTES]
  public static CiphertextDigest fromBytes(byte[] bytes) {
    if (bytes.length == 0) {
      return NONE;
    }
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException(
          "a ciphertext digest must have " + BYTES + " bytes, not " + bytes.length);
    }
    ByteBuffer words = ByteBuffer.wrap(bytes);
    return new CiphertextDigest(words.getLong(), words.getLong(), words.getLong(), words.getLong());
  }

  public byte[] toBytes() {
    return equals(NONE)
        ? new byte[0]
        : ByteBuffer.allocate(BYTES)
            .putLong(word0)
            .putLong(word1)
            .putLong(word2)
            .putLong(word3)
            .array();
  }

  /// Returns the algorithm that verifies this digest.
  public Algorithm algorithm() {
    return Algorithm.of((word3 & 1) == 1);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(toBytes());
  }

  /// Computes the digest of one chunk or shard. Not thread-safe.
  public static final class Hasher {
    private final Algorithm algorithm;
    private final MessageDigest digest;

    private Hasher(Algorithm algorithm, int blockBytes) {
      this.algorithm = algorithm;
      this.digest = NativeCrypto.SHARED.digest(algorithm.standardName, 0);
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(blockBytes).array());
    }

    /// Adds the next encrypted block, which must be passed whole and includes its tag.
    public void addBlock(byte[] bytes, int offset, int length) {
      addBlockHash(algorithm.hashBlock(bytes, offset, length));
    }

    /// Adds the next block by the result of [Algorithm#hashBlock].
    public void addBlockHash(byte[] hash) {
      digest.update(hash);
    }

    /// Returns the digest of the added blocks. The hasher must not be used afterwards.
    public CiphertextDigest finish() {
      ByteBuffer words = ByteBuffer.wrap(digest.digest());
      return new CiphertextDigest(
          words.getLong(),
          words.getLong(),
          words.getLong(),
          (words.getLong() & ~1L) | (algorithm == Algorithm.SHA_512 ? 1 : 0));
    }
  }
}
