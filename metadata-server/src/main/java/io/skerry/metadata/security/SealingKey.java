package io.skerry.metadata.security;

import java.security.GeneralSecurityException;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;
import org.bouncycastle.util.Arrays;

/// A key with which others encrypt secrets for this cluster: HPKE (RFC 9180) with X25519,
/// HKDF-SHA256 and AES-256-GCM. Immutable.
public final class SealingKey {
  private static final int ENCAPSULATION_BYTES = 32;
  private static final byte[] EMPTY = {};

  private final AsymmetricCipherKeyPair pair;

  SealingKey(byte[] seed) {
    pair = hpke().deriveKeyPair(seed);
  }

  private static HPKE hpke() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
  }

  public byte[] publicKey() {
    return hpke().serializePublicKey(pair.getPublic());
  }

  /// Encrypts a secret for the holder of a key. The result differs each time.
  ///
  /// @throws GeneralSecurityException if the key is malformed
  public static byte[] seal(byte[] publicKey, byte[] secret) throws GeneralSecurityException {
    try {
      HPKE hpke = hpke();
      HPKEContextWithEncapsulation sender =
          hpke.setupBaseS(hpke.deserializePublicKey(publicKey), EMPTY);
      return Arrays.concatenate(sender.getEncapsulation(), sender.seal(EMPTY, secret));
    } catch (InvalidCipherTextException | IllegalArgumentException | IllegalStateException e) {
      throw new GeneralSecurityException(e);
    }
  }

  /// Decrypts a result of [#seal].
  ///
  /// @throws GeneralSecurityException if it was altered or is for another key
  public byte[] unseal(byte[] sealed) throws GeneralSecurityException {
    try {
      return hpke()
          .setupBaseR(Arrays.copyOf(sealed, ENCAPSULATION_BYTES), pair, EMPTY)
          .open(EMPTY, Arrays.copyOfRange(sealed, ENCAPSULATION_BYTES, sealed.length));
    } catch (InvalidCipherTextException | IllegalArgumentException | IllegalStateException e) {
      throw new GeneralSecurityException(e);
    }
  }
}
