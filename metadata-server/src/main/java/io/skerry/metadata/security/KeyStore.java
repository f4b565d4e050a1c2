package io.skerry.metadata.security;

import io.skerry.daemon.tls.SecretFilePermissions;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.security.KeyStoreText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The master keys available to this server, loaded from a file with mode 0600 outside all data
/// directories. One key wraps all of the cluster's secrets. During a rotation, both the old and the
/// new key are present. Thread-safe.
public final class KeyStore {
  private final Optional<Path> file;
  private volatile Loaded loaded;

  private record Loaded(KeyStoreText text, List<MasterKey> keys) {}

  public KeyStore(KeyStoreText text) {
    this(Optional.empty(), text);
  }

  private KeyStore(Optional<Path> file, KeyStoreText text) {
    this.file = file;
    this.loaded = load(text);
  }

  /// Creates a key store file with one random key.
  public static KeyStore create(Path file, SecureRandom random) throws IOException {
    KeyStoreText text = new KeyStoreText(List.of(new KeyStoreText.Local(KeyWrap.newKey(random))));
    SecretFiles.create(file, text.text().getBytes(StandardCharsets.US_ASCII));
    return new KeyStore(Optional.of(file), text);
  }

  /// Reads a key store file.
  ///
  /// @throws IOException with a user-facing message, if the file is missing, accessible to other
  ///   users or malformed
  public static KeyStore open(Path file) throws IOException {
    return new KeyStore(Optional.of(file), read(file));
  }

  private static KeyStoreText read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("master key file " + file + " is missing");
    }
    if (SecretFilePermissions.isAccessibleToOthers(file)) {
      throw new IOException(
          "master key file "
              + file
              + " is accessible to other users; run: "
              + ShellCommand.of("chmod 600 %s", file));
    }
    try {
      return KeyStoreText.parse(SavedText.read(file));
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

  /// Reloads the file, so that keys can be added and removed without a restart.
  ///
  /// @return whether the file has changed
  /// @throws IOException as for [#open]; the previously loaded keys remain in use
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

  /// Returns whether all keys are stored in an external key service.
  public boolean isRemote() {
    return loaded.keys().stream().allMatch(MasterKey::isVersioned);
  }

  /// Checks each key service with a wrap and unwrap round trip.
  ///
  /// @throws KeyServiceException if a check fails
  public void probe() {
    for (MasterKey key : loaded.keys()) {
      try {
        if (key.isVersioned()) {
          var _ = key.unwrap(key.wrap(new byte[KeyWrap.KEY_BYTES]));
        }
      } catch (GeneralSecurityException e) {
        throw new KeyServiceException(key.name() + " cannot decrypt its own ciphertext", e);
      }
    }
  }

  /// Returns the names of all keys, newest last.
  public List<String> names() {
    return loaded.keys().stream().map(MasterKey::name).toList();
  }

  /// Returns why a copy of the file is no safeguard against its loss, or empty if it is one.
  ///
  /// @param copied the names of the keys in the copy
  /// @param path the copy's real path; empty if it has none
  public Optional<String> defectOfCopy(List<String> copied, String path) {
    if (file.filter(it -> isInDirectoryOf(it, path)).isPresent()) {
      return Optional.of("it is in the server's own key directory, and would be lost with it");
    }
    List<String> missing = names().stream().filter(it -> !copied.contains(it)).toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of("it lacks master key " + String.join(", ", missing));
  }

  private static boolean isInDirectoryOf(Path own, String path) {
    try {
      return Objects.equals(own.toRealPath().getParent(), Path.of(path).getParent());
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  /// Returns the most recently added key.
  public MasterKey newest() {
    List<MasterKey> keys = loaded.keys();
    return keys.get(keys.size() - 1);
  }

  /// Returns the key that wrapped a secret.
  ///
  /// @throws GeneralSecurityException if no key in this store unwraps it
  public MasterKey keyOf(byte[] wrapped) throws GeneralSecurityException {
    return unwrapWithAnyKey(wrapped).masterKey();
  }

  /// @throws GeneralSecurityException if no key in this store unwraps the secret
  public byte[] unwrap(byte[] wrapped) throws GeneralSecurityException {
    return unwrapWithAnyKey(wrapped).secret();
  }

  @SuppressWarnings("ArrayRecordComponent") // the array is never modified
  private record Unwrapped(MasterKey masterKey, byte[] secret) {}

  private Unwrapped unwrapWithAnyKey(byte[] wrapped) throws GeneralSecurityException {
    GeneralSecurityException lastFailure = new GeneralSecurityException("no master key");
    Optional<KeyServiceException> serviceFailure = Optional.empty();
    for (MasterKey key : loaded.keys()) {
      try {
        return new Unwrapped(key, key.unwrap(wrapped));
      } catch (GeneralSecurityException e) {
        lastFailure = e;
      } catch (KeyServiceException e) {
        serviceFailure = Optional.of(e); // this may be a retired key, so try the others
      }
    }
    if (serviceFailure.isPresent()) {
      throw serviceFailure.get();
    }
    throw lastFailure;
  }
}
