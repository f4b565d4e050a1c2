package io.skerry.client.spi;

import io.skerry.client.internal.crypto.AesGcm;
import io.skerry.proto.types.NativeCrypto;
import java.security.MessageDigest;
import javax.crypto.Cipher;

/// Gives front ends the fastest available cipher and digest. Thread-safe.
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

  /// Returns a new SHA-256 digest.
  ///
  /// @param bytes the amount hashed since the last call; a faster implementation is loaded once
  ///   that is worthwhile
  public static MessageDigest sha256(int bytes) {
    return NativeCrypto.SHARED.digest("SHA-256", bytes);
  }
}
