package io.skerry.metadata.backup;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts the parts of one backup with AES-256-GCM, using the part number as the nonce and the
/// backup header as associated data. Decryption detects parts that were modified, omitted,
/// reordered or taken from another backup.
final class BackupCipher {
  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int NONCE_BYTES = 12;
  static final int TAG_BITS = 128;

  private final SecretKeySpec key;
  private final byte[] header;

  /// @param key a key that is used for this backup only
  /// @param header the encoded [BackupHeader]
  BackupCipher(byte[] key, byte[] header) {
    this.key = new SecretKeySpec(key, "AES");
    this.header = header.clone();
  }

  byte[] encrypt(long partNumber, byte[] part) {
    try {
      return run(Cipher.ENCRYPT_MODE, partNumber, part);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot encrypt with " + CIPHER, e);
    }
  }

  /// @throws GeneralSecurityException if the part was modified or has a different part number
  byte[] decrypt(long partNumber, byte[] encrypted) throws GeneralSecurityException {
    return run(Cipher.DECRYPT_MODE, partNumber, encrypted);
  }

  private byte[] run(int mode, long partNumber, byte[] input) throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(partNumber).array();
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(header);
    return cipher.doFinal(input);
  }
}
