package io.skerry.metadata.backup;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Seals the parts of one backup: AES-256-GCM, the part's number as nonce, the backup's head as
/// associated data. Parts cannot be altered, left out, reordered or taken from another backup.
final class BackupCipher {
  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final SecretKeySpec key;
  private final byte[] head;

  /// @param key of this backup alone
  /// @param head its first part
  BackupCipher(byte[] key, byte[] head) {
    this.key = new SecretKeySpec(key, "AES");
    this.head = head.clone();
  }

  byte[] encrypt(long number, byte[] part) {
    try {
      return run(Cipher.ENCRYPT_MODE, number, part);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot seal with " + CIPHER, e);
    }
  }

  /// @throws GeneralSecurityException if it is not the part of this number, unchanged
  byte[] open(long number, byte[] encrypted) throws GeneralSecurityException {
    return run(Cipher.DECRYPT_MODE, number, encrypted);
  }

  private byte[] run(int mode, long number, byte[] input) throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(number).array();
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(head);
    return cipher.doFinal(input);
  }
}
