package io.skerry.client.internal.crypto;

import com.google.protobuf.ByteString;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import java.security.SecureRandom;

/// A plaintext file key, from which chunk keys are derived. It is never persisted or printed.
public final class ContentKey {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final byte[] bytes;

  public ContentKey(ByteString bytes) {
    this.bytes = bytes.toByteArray();
  }

  /// Returns a cipher with a new random salt. The caller must encrypt each block at most once.
  public ChunkCipher newCipher(ChunkId chunk) {
    byte[] salt = new byte[ChunkSalt.BYTES];
    RANDOM.nextBytes(salt);
    return cipher(chunk, ChunkSalt.fromBytes(salt));
  }

  /// Returns the cipher of an existing chunk, for decryption only.
  public ChunkCipher cipher(ChunkId chunk, ChunkSalt salt) {
    return new ChunkCipher(bytes, chunk, salt);
  }
}
