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
              .parseHex("6db9df30aa07dd42ee5e8181afdb977e538f5e1fec8a06223f33f7013e525037"));

  /// The key pair is the recipient's in appendix A.1.1 of RFC 9180.
  @Test
  void derivesThePublicKey() {
    assertArrayEquals(
        HexFormat.of().parseHex("3948cfe0ad1ddb695d780e59077195da6c56506b027329794ab02bca80815c4d"),
        KEY.publicKey());
  }

  @Test
  void refusesMalformedKeysAndMessages() throws GeneralSecurityException {
    byte[] sealed = SealingKey.seal(KEY.publicKey(), new byte[1]);
    for (int length : new int[] {0, 31, 32, 33, 48, 64}) {
      assertThrows(
          GeneralSecurityException.class, () -> SealingKey.seal(new byte[length], new byte[1]));
      assertThrows(GeneralSecurityException.class, () -> KEY.unseal(new byte[length]));
      assertThrows(GeneralSecurityException.class, () -> KEY.unseal(Arrays.copyOf(sealed, length)));
    }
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
