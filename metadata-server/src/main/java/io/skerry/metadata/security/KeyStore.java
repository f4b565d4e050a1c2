package io.skerry.metadata.security;

import io.skerry.daemon.tls.SecretFilePermissions;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/// The master keys that this server may use, from a file outside all data directories, mode 0600.
/// One of them wraps everything in the cluster; while that is changed, both are here.
public final class KeyStore {
  private final Optional<Path> file;
  private volatile Loaded loaded;

  private record Loaded(KeyStoreText text, List<MasterKey> keys) {}

  private KeyStore(Optional<Path> file, KeyStoreText text) {
    this.file = file;
    this.loaded = load(text);
  }

  /// One that lies in no file.
  public KeyStore(KeyStoreText text) {
    this(Optional.empty(), text);
  }

  /// Draws a key and writes a file with it.
  public static KeyStore create(Path file, SecureRandom random) throws IOException {
    KeyStoreText text = new KeyStoreText(List.of(new KeyStoreText.Local(KeyWrap.newKey(random))));
    SecretFiles.create(file, text.text().getBytes(StandardCharsets.US_ASCII));
    return new KeyStore(Optional.of(file), text);
  }

  /// Reads the file.
  ///
  /// @throws IOException if it is missing, open to others, or no key store, with a message for a
  ///   person
  public static KeyStore open(Path file) throws IOException {
    return new KeyStore(Optional.of(file), read(file));
  }

  private static KeyStoreText read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("master key file " + file + " is missing");
    }
    if (SecretFilePermissions.openToOthers(file)) {
      throw new IOException(
          "master key file " + file + " may be read by others; run: chmod 600 " + file);
    }
    try {
      return KeyStoreText.parse(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (IllegalArgumentException e) {
      throw new IOException("master key file " + file + ": " + e.getMessage(), e);
    }
  }

  private static Loaded load(KeyStoreText text) {
    return new Loaded(text, text.entries().stream().map(KeyStore::key).toList());
  }

  private static MasterKey key(KeyStoreText.Entry entry) {
    return switch (entry) {
      case KeyStoreText.Local local -> new LocalKey(local);
      case KeyStoreText.Transit transit -> new TransitKey(transit);
    };
  }

  /// Reads the file again: keys are added and taken out while servers run.
  ///
  /// @return whether it has changed
  /// @throws IOException as above; what was there before stays in use
  public boolean refresh() throws IOException {
    if (file.isEmpty()) {
      return false;
    }
    KeyStoreText text = read(file.get());
    if (text.equals(loaded.text())) {
      return false;
    }
    loaded = load(text);
    return true;
  }

  /// Whether no key stands in the file itself: each is kept by a service.
  public boolean remote() {
    return loaded.keys().stream().allMatch(MasterKey::renewable);
  }

  /// Has every key service wrap and unwrap something, to see whether it would.
  ///
  /// @throws KeyServiceException if one does not
  public void probe() {
    for (MasterKey key : loaded.keys()) {
      try {
        if (key.renewable()) {
          var _ = key.unwrap(key.wrap(new byte[KeyWrap.KEY_BYTES]));
        }
      } catch (GeneralSecurityException e) {
        throw new KeyServiceException(key.name() + " does not open what it has wrapped", e);
      }
    }
  }

  /// Of all keys, the newest last.
  public List<String> names() {
    return loaded.keys().stream().map(MasterKey::name).toList();
  }

  /// The one that was added last.
  public MasterKey newest() {
    List<MasterKey> keys = loaded.keys();
    return keys.get(keys.size() - 1);
  }

  /// The one that has wrapped this.
  ///
  /// @throws GeneralSecurityException if none has
  public MasterKey keyOf(byte[] wrapped) throws GeneralSecurityException {
    return opened(wrapped).by();
  }

  /// @throws GeneralSecurityException if it was wrapped by none of these keys
  public byte[] unwrap(byte[] wrapped) throws GeneralSecurityException {
    return opened(wrapped).secret();
  }

  @SuppressWarnings("ArrayRecordComponent") // handed over
  private record Opened(MasterKey by, byte[] secret) {}

  private Opened opened(byte[] wrapped) throws GeneralSecurityException {
    GeneralSecurityException last = new GeneralSecurityException("no master key");
    Optional<KeyServiceException> silent = Optional.empty();
    for (MasterKey key : loaded.keys()) {
      try {
        return new Opened(key, key.unwrap(wrapped));
      } catch (GeneralSecurityException e) {
        last = e;
      } catch (KeyServiceException e) {
        silent = Optional.of(e); // it may be on its way out, and another one in use
      }
    }
    if (silent.isPresent()) {
      throw silent.get();
    }
    throw last;
  }
}
