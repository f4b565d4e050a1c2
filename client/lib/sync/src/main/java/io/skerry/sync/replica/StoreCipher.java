package io.skerry.sync.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.spi.Ciphers;
import io.skerry.sync.internal.state.RecordCipher;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// AES-256-GCM with a key per record, derived by HMAC-SHA-256 from a random salt. No key is used
/// twice, so the nonce is constant and the number of records is not limited by nonce collisions. A
/// record is stored as salt, ciphertext and tag. Thread-safe.
final class StoreCipher implements RecordCipher {
  static final int KEY_BYTES = 32;
  static final SecureRandom RANDOM = new SecureRandom();

  private static final int SALT_BYTES = 24;
  private static final int TAG_BYTES = 16;
  private static final GCMParameterSpec NONCE = new GCMParameterSpec(TAG_BYTES * 8, new byte[12]);

  private final byte[] lookupKey;
  private final byte[] encryptionKey;

  /// @param purpose separates the uses of one key
  StoreCipher(byte[] key, String purpose) {
    lookupKey = hmac(key, ("skerry replica lookup " + purpose).getBytes(UTF_8));
    encryptionKey = hmac(key, ("skerry replica encryption " + purpose).getBytes(UTF_8));
  }

  static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /// Returns a positive ID that is not reused, even after the store is restored from a backup.
  static long randomId() {
    return RANDOM.nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public byte[] blind(byte[] key) {
    return hmac(lookupKey, key);
  }

  @Override
  public byte[] encrypt(byte[] id, byte[] value) {
    byte[] stored = Arrays.copyOf(randomBytes(SALT_BYTES), SALT_BYTES + value.length + TAG_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, id, stored).doFinal(value, 0, value.length, stored, SALT_BYTES);
      return stored;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public byte[] decrypt(byte[] id, byte[] stored) throws ReplicaDamagedException {
    if (stored.length < SALT_BYTES + TAG_BYTES) {
      throw new ReplicaDamagedException("a record is truncated");
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, id, stored)
          .doFinal(stored, SALT_BYTES, stored.length - SALT_BYTES);
    } catch (AEADBadTagException e) {
      throw new ReplicaDamagedException("a record failed authentication", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Cipher cipher(int mode, byte[] id, byte[] stored) throws GeneralSecurityException {
    byte[] key = hmac(encryptionKey, Arrays.copyOf(stored, SALT_BYTES));
    Cipher cipher = Ciphers.aesGcm(mode, stored.length);
    cipher.init(mode, new SecretKeySpec(key, "AES"), NONCE);
    cipher.updateAAD(id);
    return cipher;
  }

  private static byte[] hmac(byte[] key, byte[] message) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
