package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.transport.security.KeyStoreText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A master key in Vault, and what a person is told when it cannot be used.
class TransitKeyTest {
  @TempDir Path directory;

  private static String text(byte[] wrapped) {
    return new String(wrapped, StandardCharsets.US_ASCII);
  }

  private static String refusal(MasterKey key) {
    return String.valueOf(
        assertThrows(KeyServiceException.class, () -> key.wrap(new byte[32])).getMessage());
  }

  @Test
  @Tag("e2e")
  void secretsComeBackUnderEveryVersionThatTheEngineStillHas() throws Exception {
    try (Vault vault = new Vault(directory)) {
      vault.writeStore(directory.resolve("store"));
      KeyStore store = KeyStore.open(directory.resolve("store"));
      MasterKey key = store.newest();
      byte[] secret = new byte[1_794];
      byte[] first = key.wrap(secret);
      assertTrue(text(first).startsWith("vault:v1:"));

      vault.rotate();
      byte[] second = key.rewrap(first);

      assertTrue(text(second).startsWith("vault:v2:"));
      assertArrayEquals(secret, store.unwrap(first));
      vault.forgetBelow(2);
      assertArrayEquals(secret, store.unwrap(second));
      GeneralSecurityException old =
          assertThrows(GeneralSecurityException.class, () -> store.unwrap(first));
      assertTrue(String.valueOf(old.getMessage()).contains("too old"), old::toString);
    }
  }

  @Test
  @Tag("e2e")
  void aStoreMayHaveBothKindsWhileOneReplacesTheOther() throws Exception {
    try (Vault vault = new Vault(directory)) {
      KeyStoreText.Local local = new KeyStoreText.Local(new byte[32]);
      KeyStoreText text = new KeyStoreText(List.of(local, vault.entry()));
      assertEquals(text, KeyStoreText.parse(text.text()));
      KeyStore store = new KeyStore(text);
      byte[] secret = {1, 2, 3};
      byte[] before = new KeyStore(new KeyStoreText(List.of(local))).newest().wrap(secret);

      byte[] after = store.newest().wrap(store.unwrap(before));

      assertEquals(local.name(), store.keyOf(before).name());
      assertEquals(vault.entry().name(), store.keyOf(after).name());
      assertArrayEquals(secret, store.unwrap(after));
    }
  }

  @Test
  @Tag("e2e")
  void whoCannotUseItLearnsWhy() throws Exception {
    try (Vault vault = new Vault(directory)) {
      MasterKey key = new TransitKey(vault.entry());
      vault.changeToken("of somebody else");
      assertTrue(
          refusal(key)
              .endsWith(
                  "refuses to encrypt: 403 2 errors occurred: permission denied invalid token"),
          () -> refusal(key));
      vault.stop();
      assertTrue(refusal(key).contains("transit/skerry does not answer: "), () -> refusal(key));
      Files.delete(directory.resolve("vault-token"));
      assertTrue(refusal(key).startsWith("token file "), () -> refusal(key));
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> KeyStoreText.parse("skerry-transit-key-v1: address=http://vault:8200 key=k token=t"));
  }
}
