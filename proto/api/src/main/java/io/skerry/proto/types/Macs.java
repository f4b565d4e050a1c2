package io.skerry.proto.types;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// HMAC-SHA-256 (RFC 2104) for capabilities, receipts and key derivation. Thread-safe.
public final class Macs {
  private static final String ALGORITHM = "HmacSHA256";

  /// An uninitialized instance to clone. A provider lookup costs more than computing the MAC.
  private static final Mac PROTOTYPE = createPrototype();

  private Macs() {}

  /// Returns the 32-byte MAC of the data.
  public static byte[] sign(byte[] key, byte[] data) {
    try {
      Mac mac = newMac();
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return mac.doFinal(data);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + ALGORITHM, e);
    }
  }

  private static Mac newMac() throws GeneralSecurityException {
    try {
      return (Mac) PROTOTYPE.clone();
    } catch (CloneNotSupportedException e) {
      // custom providers may not support cloning
      return Mac.getInstance(ALGORITHM, PROTOTYPE.getProvider());
    }
  }

  private static Mac createPrototype() {
    try {
      return Mac.getInstance(ALGORITHM, Mac.getInstance(ALGORITHM).getProvider());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + ALGORITHM, e);
    }
  }

  /// Returns whether `mac` is valid for the data. The comparison takes constant time.
  public static boolean verify(byte[] key, byte[] data, byte[] mac) {
    return MessageDigest.isEqual(sign(key, data), mac);
  }

  /// Derives a 32-byte key for one storage node and purpose from the cluster secret.
  ///
  /// @param purpose "capability" or "receipt"
  public static byte[] deriveNodeKey(byte[] secret, String purpose, int node) {
    return sign(
        secret, ("skerry-node-key-v1|" + purpose + '|' + node).getBytes(StandardCharsets.UTF_8));
  }
}
