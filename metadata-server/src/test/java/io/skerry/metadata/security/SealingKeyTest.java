package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SealingKeyTest {
  private static final SealingKey KEY =
      new SealingKey(
          HexFormat.of()
              .parseHex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"));

  /// The key pair is the first one in section 6.1 of RFC 7748.
  @Test
  void derivesThePublicKey() throws GeneralSecurityException {
    byte[] encoded = KEY.publicKey();
    assertArrayEquals(
        HexFormat.of().parseHex("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a"),
        Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
  }

  @Test
  void onlyTheHolderReadsAnUnalteredSecret() throws GeneralSecurityException {
    byte[] secret = {1, 2, 3};
    byte[] sealed = SealingKey.seal(KEY.publicKey(), secret);
    assertArrayEquals(secret, KEY.unseal(sealed));
    assertThrows(GeneralSecurityException.class, () -> new SealingKey(new byte[32]).unseal(sealed));
    assertThrows(GeneralSecurityException.class, () -> KEY.unseal(new byte[3]));
    sealed[sealed.length - 1] ^= 1;
    assertThrows(GeneralSecurityException.class, () -> KEY.unseal(sealed));
  }
}
