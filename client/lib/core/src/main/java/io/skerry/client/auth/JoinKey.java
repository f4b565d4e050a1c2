package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/// The key pair for a join request. Persist it until the response arrives: a used token can be
/// retried only with the same key. Immutable.
public final class JoinKey {
  private final KeyPair pair;

  private JoinKey(KeyPair pair) {
    this.pair = pair;
  }

  /// Generates a P-256 key pair.
  public static JoinKey create() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return new JoinKey(generator.generateKeyPair());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support P-256", e);
    }
  }

  /// Parses the output of [#pem].
  ///
  /// @throws SkerryException INVALID_ARGUMENT if the text is not a valid key pair
  public static JoinKey parse(String pem) throws SkerryException {
    try {
      return new JoinKey(new KeyPair(Pem.publicKey(pem), Pem.privateKey(pem)));
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", "cannot parse the join key: " + e.getMessage(), e);
    }
  }

  /// Returns the private and public keys as PEM. The result is a secret.
  public String pem() {
    return Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded())
        + Pem.encode("PUBLIC KEY", pair.getPublic().getEncoded());
  }

  /// Returns the key pair.
  public KeyPair pair() {
    return pair;
  }
}
