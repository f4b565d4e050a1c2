package io.skerry.client.spi;

import io.skerry.client.internal.crypto.AesGcm;
import javax.crypto.Cipher;

/// Gives front ends the fastest available cipher implementation. Thread-safe.
public final class Ciphers {
  private Ciphers() {}

  /// Returns the calling thread's AES-GCM cipher. The caller must initialize it, and finish the
  /// message before making another call to this library.
  ///
  /// @param mode `Cipher.ENCRYPT_MODE` or `Cipher.DECRYPT_MODE`
  /// @param bytes the length of the message
  public static Cipher aesGcm(int mode, int bytes) {
    return AesGcm.SHARED.cipher(mode, bytes);
  }
}
