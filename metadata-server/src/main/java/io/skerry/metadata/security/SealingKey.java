package io.skerry.metadata.security;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.KEM;
import javax.crypto.KeyAgreement;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/// An X25519 key with which others encrypt short secrets for this cluster: DHKEM (RFC 9180) and
/// AES-256-GCM. Immutable.
public final class SealingKey {
  private static final int KEY_BYTES = 32;
  private static final BigInteger BASE_POINT = BigInteger.valueOf(9);

  /// Each key encrypts one message, so the nonce is constant.
  private static final GCMParameterSpec GCM = new GCMParameterSpec(128, new byte[12]);

  private final XECPrivateKeySpec scalar;

  SealingKey(byte[] seed) {
    scalar = new XECPrivateKeySpec(NamedParameterSpec.X25519, seed);
  }

  /// Returns the public key in X.509 form.
  public byte[] publicKey() throws GeneralSecurityException {
    KeyFactory factory = KeyFactory.getInstance("X25519");
    KeyAgreement agreement = KeyAgreement.getInstance("X25519");
    agreement.init(factory.generatePrivate(scalar));
    agreement.doPhase(
        factory.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, BASE_POINT)), true);
    byte[] littleEndian = agreement.generateSecret();
    BigInteger point = new BigInteger(1, org.bouncycastle.util.Arrays.reverse(littleEndian));
    return factory
        .generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, point))
        .getEncoded();
  }

  /// Encrypts a secret for the holder of a key. The result differs each time.
  public static byte[] seal(byte[] publicKey, byte[] secret) throws GeneralSecurityException {
    PublicKey key =
        KeyFactory.getInstance("X25519").generatePublic(new X509EncodedKeySpec(publicKey));
    KEM.Encapsulated shared =
        KEM.getInstance("DHKEM").newEncapsulator(key).encapsulate(0, KEY_BYTES, "AES");
    byte[] sealed = cipher(Cipher.ENCRYPT_MODE, shared.key()).doFinal(secret);
    return ByteBuffer.allocate(KEY_BYTES + sealed.length)
        .put(shared.encapsulation())
        .put(sealed)
        .array();
  }

  /// Decrypts a result of [#seal].
  ///
  /// @throws GeneralSecurityException if it was altered or is for another key
  public byte[] unseal(byte[] sealed) throws GeneralSecurityException {
    if (sealed.length < KEY_BYTES) {
      throw new GeneralSecurityException("the sealed secret is too short");
    }
    SecretKey key =
        KEM.getInstance("DHKEM")
            .newDecapsulator(KeyFactory.getInstance("X25519").generatePrivate(scalar))
            .decapsulate(Arrays.copyOf(sealed, KEY_BYTES), 0, KEY_BYTES, "AES");
    return cipher(Cipher.DECRYPT_MODE, key).doFinal(sealed, KEY_BYTES, sealed.length - KEY_BYTES);
  }

  private static Cipher cipher(int mode, SecretKey key) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, GCM);
    return cipher;
  }
}
