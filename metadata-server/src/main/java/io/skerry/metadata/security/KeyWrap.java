package io.skerry.metadata.security;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/// Wraps secrets with one 256-bit key, using AES-KW (RFC 3394) for multiples of 8 bytes and AES-KWP
/// (RFC 5649) for arbitrary lengths. Both detect a wrong key or modified input. Thread-safe.
public final class KeyWrap {
  /// The length of every symmetric key that Skerry generates.
  public static final int KEY_BYTES = 32;

  private static final String UNPADDED = "AES/KW/NoPadding";
  private static final String PADDED = "AES/KWP/NoPadding";

  private final SecretKeySpec key;

  /// Cached because each file creation needs two ciphers, and creating one costs more than using
  /// it.
  private final Map<CipherSpec, Cipher> ciphers = new HashMap<>();

  private record CipherSpec(String transformation, int mode) {}

  public KeyWrap(byte[] key) {
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException("a wrapping key must have " + KEY_BYTES + " bytes");
    }
    this.key = new SecretKeySpec(key, "AES");
  }

  /// Generates a random key.
  public static byte[] newKey(SecureRandom random) {
    byte[] fresh = new byte[KEY_BYTES];
    random.nextBytes(fresh);
    return fresh;
  }

  /// Wraps a key whose length is a multiple of 8 bytes.
  public byte[] wrap(byte[] secret) {
    return encrypt(UNPADDED, secret);
  }

  /// @throws GeneralSecurityException if the input is corrupt or was wrapped by another key
  public byte[] unwrap(byte[] wrapped) throws GeneralSecurityException {
    return run(UNPADDED, Cipher.DECRYPT_MODE, wrapped);
  }

  /// Wraps a secret of any length.
  public byte[] wrapPadded(byte[] secret) {
    return encrypt(PADDED, secret);
  }

  /// @throws GeneralSecurityException if the input is corrupt or was wrapped by another key
  public byte[] unwrapPadded(byte[] wrapped) throws GeneralSecurityException {
    return run(PADDED, Cipher.DECRYPT_MODE, wrapped);
  }

  private byte[] encrypt(String transformation, byte[] secret) {
    try {
      return run(transformation, Cipher.ENCRYPT_MODE, secret);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + transformation, e);
    }
  }

  private synchronized byte[] run(String transformation, int mode, byte[] input)
      throws GeneralSecurityException {
    CipherSpec spec = new CipherSpec(transformation, mode);
    Cipher cipher = ciphers.remove(spec); // a cipher that throws must not be reused
    if (cipher == null) {
      cipher = Cipher.getInstance(transformation);
      cipher.init(mode, key);
    }
    byte[] output = cipher.doFinal(input);
    ciphers.put(spec, cipher);
    return output;
  }
}
