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

/// Tests a master key in Vault's Transit engine, including its error messages.
class TransitKeyTest {
  @TempDir Path directory;

  private static String text(byte[] wrapped) {
    return new String(wrapped, StandardCharsets.US_ASCII);
  }

  private static String wrapError(MasterKey key) {
    return String.valueOf(
        assertThrows(KeyServiceException.class, () -> key.wrap(new byte[32])).getMessage());
  }

  @Test
  @Tag("e2e")
  void unwrapsWithEveryAllowedKeyVersion() throws Exception {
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
      vault.setMinDecryptionVersion(2);
      assertArrayEquals(secret, store.unwrap(second));
      GeneralSecurityException old =
          assertThrows(GeneralSecurityException.class, () -> store.unwrap(first));
      assertTrue(String.valueOf(old.getMessage()).contains("too old"), old::toString);
    }
  }

  @Test
  @Tag("e2e")
  void storeSupportsLocalAndTransitKeysDuringMigration() throws Exception {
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
  void errorsStateTheCause() throws Exception {
    try (Vault vault = new Vault(directory)) {
      MasterKey key = new TransitKey(vault.entry());
      vault.changeToken("not a valid token");
      assertTrue(
          wrapError(key)
              .endsWith(
                  "rejected the encrypt request: 403 2 errors occurred: permission denied invalid"
                      + " token"),
          () -> wrapError(key));
      vault.stop();
      assertTrue(wrapError(key).contains("transit/skerry is unavailable: "), () -> wrapError(key));
      Files.delete(directory.resolve("vault-token"));
      assertTrue(wrapError(key).startsWith("token file "), () -> wrapError(key));
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> KeyStoreText.parse("skerry-transit-key-v1: address=http://vault:8200 key=k token=t"));
  }
}
