package io.skerry.metadata.rpc.rollback;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.proto.stored.ProgressClaim;
import io.skerry.proto.types.Macs;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts and authenticates the content of progress tokens. Nodes renew their tokens every
/// second, so each token has a key of its own, derived from a random salt.
final class ProgressCipher {
  private static final int SALT_BYTES = 16;
  private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);
  private static final SecureRandom RANDOM = new SecureRandom();

  private ProgressCipher() {}

  static ByteString seal(byte[] key, ProgressClaim claim) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, key, salt).doFinal(claim.toByteArray());
      return ByteString.copyFrom(salt).concat(ByteString.copyFrom(sealed));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support AES-GCM", e);
    }
  }

  /// Returns empty unless the bytes were sealed with this key.
  static Optional<ProgressClaim> open(byte[] key, ByteString sealed) {
    if (sealed.size() < SALT_BYTES + NONCE.getTLen() / Byte.SIZE) {
      return Optional.empty();
    }
    try {
      Cipher cipher =
          cipher(Cipher.DECRYPT_MODE, key, sealed.substring(0, SALT_BYTES).toByteArray());
      return Optional.of(
          ProgressClaim.parseFrom(cipher.doFinal(sealed.substring(SALT_BYTES).toByteArray())));
    } catch (GeneralSecurityException | InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  private static Cipher cipher(int mode, byte[] key, byte[] salt) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(Macs.sign(key, salt), "AES"), NONCE);
    return cipher;
  }
}
