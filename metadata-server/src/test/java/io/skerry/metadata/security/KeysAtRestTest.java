package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.keys.Secret;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests key wrapping, the master key file and the bootstrap file.
final class KeysAtRestTest {
  private final SecureRandom random = new SecureRandom();

  @TempDir Path directory;

  @Test
  void unwrapRequiresSameKeyAndIntactCiphertext() throws GeneralSecurityException {
    KeyWrap wrap = new KeyWrap(KeyWrap.newKey(random));
    byte[] secret = KeyWrap.newKey(random);

    byte[] wrapped = wrap.wrap(secret);

    assertEquals(40, wrapped.length);
    assertArrayEquals(secret, wrap.unwrap(wrapped));
    KeyWrap other = new KeyWrap(KeyWrap.newKey(random));
    assertThrows(GeneralSecurityException.class, () -> other.unwrap(wrapped));
    wrapped[7] ^= 1;
    assertThrows(GeneralSecurityException.class, () -> wrap.unwrap(wrapped));
    assertArrayEquals(secret, wrap.unwrap(wrap.wrap(secret)), "after a failure");
  }

  /// RFC 3394, section 4.6.
  @Test
  void concurrentWrappingMatchesRfcTestVector() {
    HexFormat hex = HexFormat.of();
    String counting = "000102030405060708090a0b0c0d0e0f";
    KeyWrap wrap = new KeyWrap(hex.parseHex(counting + "101112131415161718191a1b1c1d1e1f"));
    byte[] secret = hex.parseHex("00112233445566778899aabbccddeeff" + counting);

    Set<String> wrapped =
        IntStream.range(0, 20_000)
            .parallel()
            .mapToObj(_ -> hex.formatHex(wrap.wrap(secret)))
            .collect(Collectors.toSet());

    assertEquals(
        Set.of("28c9f404c4b810f4cbccb35cfb87f8263f5786e2d80ed326cbc7f0e71a99f43bfb988b9b7a02dd21"),
        wrapped);
  }

  @Test
  void secretOfAnyLengthRoundTrips() throws GeneralSecurityException {
    KeyWrap wrap = new KeyWrap(KeyWrap.newKey(random));
    for (int length = 1; length < 150; length++) {
      byte[] secret = new byte[length];
      random.nextBytes(secret);
      byte[] wrapped = wrap.wrapPadded(secret);
      assertArrayEquals(secret, wrap.unwrapPadded(wrapped));
    }
  }

  @Test
  void masterKeyFileIsOwnerOnlyAndNeverOverwritten() throws Exception {
    Path file = directory.resolve("keys/master.key");

    KeyStore created = KeyStore.create(file, random);

    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    assertTrue(Files.readString(file).startsWith("skerry-master-key-v1:"));
    byte[] secret = KeyWrap.newKey(random);
    assertArrayEquals(secret, KeyStore.open(file).unwrap(created.newest().wrap(secret)));
    assertThrows(FileAlreadyExistsException.class, () -> KeyStore.create(file, random));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    IOException refused = assertThrows(IOException.class, () -> KeyStore.open(file));
    assertTrue(String.valueOf(refused.getMessage()).contains("chmod 600"));
  }

  @Test
  void addedKeyBecomesNewestAndOlderKeysStillUnwrap() throws Exception {
    Path file = directory.resolve("master.key");
    KeyStore store = KeyStore.create(file, random);
    MasterKey first = store.newest();
    byte[] caKey = new byte[1_794];
    byte[] wrapped = first.wrap(caKey);
    KeyStoreText text = KeyStoreText.parse("# ours\n\n" + Files.readString(file));
    Files.writeString(file, text.with(new KeyStoreText.Local(KeyWrap.newKey(random))).text());

    store.refresh();

    assertEquals(2, store.names().size());
    assertNotEquals(first.name(), store.newest().name());
    assertEquals(first.name(), store.keyOf(wrapped).name());
    assertArrayEquals(caKey, store.unwrap(wrapped));
    assertThrows(GeneralSecurityException.class, () -> store.newest().unwrap(wrapped));
    Files.writeString(file, "skerry-master-key-v1:AAAA\n");
    IOException refused = assertThrows(IOException.class, store::refresh);
    assertTrue(String.valueOf(refused.getMessage()).endsWith("line 1 is malformed"));
    assertArrayEquals(caKey, store.unwrap(wrapped), "previously loaded keys remain usable");
  }

  @Test
  void bootstrapFileRoundTripsAndDetectsCorruption() throws IOException {
    BootstrapMaterial material =
        new BootstrapMaterial(
            "c1", 42, 2, List.of(new Secret(Secret.Kind.MAC, 1, new byte[40])), "admin", "");
    Path file = directory.resolve("bootstrap.bin");
    Files.write(file, material.encoded());
    assertEquals(material, BootstrapMaterial.read(file));

    byte[] corrupt = material.encoded();
    corrupt[corrupt.length / 2] ^= 4;
    Files.write(file, corrupt);

    assertThrows(IOException.class, () -> BootstrapMaterial.read(file));
    Files.write(file, new byte[3]);
    assertThrows(IOException.class, () -> BootstrapMaterial.read(file));
    assertFalse(Files.exists(directory.resolve("absent")));
    assertThrows(IOException.class, () -> BootstrapMaterial.read(directory.resolve("absent")));
  }
}
