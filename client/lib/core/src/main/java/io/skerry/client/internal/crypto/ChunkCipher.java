package io.skerry.client.internal.crypto;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.Macs;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts and decrypts the blocks of one chunk with AES-256-GCM. Each chunk has its own key, so
/// the block number can be the nonce. The chunk ID and block number are authenticated as associated
/// data.
public final class ChunkCipher {
  private static final int TAG_BITS = BlockLayout.TAG_BYTES * 8;

  private final AesGcm aesGcm;
  private final ChunkId chunk;
  private final ChunkSalt salt;
  private final SecretKeySpec key;

  public ChunkCipher(byte[] fileKey, ChunkId chunk, ChunkSalt salt) {
    this(fileKey, chunk, salt, AesGcm.SHARED);
  }

  ChunkCipher(byte[] fileKey, ChunkId chunk, ChunkSalt salt, AesGcm aesGcm) {
    this.aesGcm = aesGcm;
    this.chunk = chunk;
    this.salt = salt;
    this.key = new SecretKeySpec(Macs.sign(fileKey, BlockLayout.chunkContext(chunk, salt)), "AES");
  }

  public ChunkSalt salt() {
    return salt;
  }

  /// Writes the ciphertext and tag of one block.
  ///
  /// @param plain a heap buffer, read from its position to its limit
  /// @param target must fit the plaintext length plus 16 bytes at `offset`
  public void encrypt(int block, ByteBuffer plain, byte[] target, int offset) {
    byte[] context = BlockLayout.associatedData(chunk, block);
    encrypt(
        initCipher(Cipher.ENCRYPT_MODE, block, context, plain.remaining()), plain, target, offset);
  }

  /// Encrypts a compressed block, which the associated data marks as such.
  ///
  /// @param frame may be located in `target` at `offset`
  public void encryptCompressed(int block, ByteBuffer frame, byte[] target, int offset) {
    byte[] context = BlockLayout.associatedDataOfCompressed(chunk, block);
    encrypt(
        initCipher(Cipher.ENCRYPT_MODE, block, context, frame.remaining()), frame, target, offset);
  }

  private void encrypt(Cipher cipher, ByteBuffer plain, byte[] target, int offset) {
    try {
      finish(cipher, plain, target, offset);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a block of " + chunk + " cannot be encrypted", e);
    }
  }

  /// Decrypts one block into `target`.
  ///
  /// @param encrypted a heap buffer, read from its position to its limit
  /// @return false if authentication fails
  public boolean decrypt(int block, ByteBuffer encrypted, byte[] target, int offset) {
    byte[] context = BlockLayout.associatedData(chunk, block);
    return decrypt(
        initCipher(Cipher.DECRYPT_MODE, block, context, encrypted.remaining()),
        encrypted,
        target,
        offset);
  }

  /// Decrypts a compressed block without decompressing it.
  public boolean decryptCompressed(int block, ByteBuffer encrypted, byte[] target) {
    byte[] context = BlockLayout.associatedDataOfCompressed(chunk, block);
    return decrypt(
        initCipher(Cipher.DECRYPT_MODE, block, context, encrypted.remaining()),
        encrypted,
        target,
        0);
  }

  private boolean decrypt(Cipher cipher, ByteBuffer encrypted, byte[] target, int offset) {
    try {
      finish(cipher, encrypted, target, offset);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a block of " + chunk + " cannot be decrypted", e);
    }
  }

  private static void finish(Cipher cipher, ByteBuffer source, byte[] target, int offset)
      throws GeneralSecurityException {
    int start = source.arrayOffset() + source.position();
    int unused = cipher.doFinal(source.array(), start, source.remaining(), target, offset);
  }

  private Cipher initCipher(int mode, int block, byte[] context, int bytes) {
    try {
      Cipher cipher = aesGcm.cipher(mode, bytes);
      cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, BlockLayout.nonce(block)));
      cipher.updateAAD(context);
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot initialize AES-GCM for chunk " + chunk, e);
    }
  }
}
