package io.skerry.provision;

import io.skerry.daemon.config.SharedKeys;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Copies secrets into the `keys` directory of new servers. Unless [#keep] is called, closing
/// deletes the files that it created, so that a wrong key does not prevent the next attempt.
public final class KeyImport implements AutoCloseable {
  private final Path masterKey;
  private final List<Path> created = new ArrayList<>();

  /// @param masterKey where the servers expect their master key file
  public KeyImport(Path masterKey) {
    this.masterKey = masterKey;
  }

  /// Copies the master key from a file or a pipe.
  ///
  /// @throws ProvisionException if it is unreadable, or the directory has a different key
  public void addMasterKey(Path source) throws IOException {
    requireReadable(source);
    String text = SavedText.read(source);
    if (!Files.exists(masterKey)) {
      copy(text, masterKey);
    } else if (!SavedText.read(masterKey).strip().equals(text.strip())) {
      throw ProvisionException.of(
          masterKey + ": already contains a different key; choose another --dir");
    }
  }

  /// Copies the credentials for external stores, replacing any that the directory has.
  ///
  /// @throws ProvisionException if the file is unreadable
  public void addStoreCredentials(Path source) throws IOException {
    requireReadable(source);
    copy(SavedText.read(source), storeCredentials());
  }

  /// Returns where the servers expect the master key.
  public Path masterKey() {
    return masterKey;
  }

  /// Returns where the servers expect the credentials for external stores.
  public Path storeCredentials() {
    return masterKey.resolveSibling(SharedKeys.STORE_CREDENTIALS_FILE);
  }

  private void copy(String text, Path target) throws IOException {
    NodeFiles.createPrivateDir(target.resolveSibling(""));
    if (!Files.exists(target)) {
      created.add(target);
    }
    DurableFiles.replace(target, text, FileProtection.PRIVATE);
  }

  /// @throws ProvisionException unless the path is a readable file or pipe
  public static void requireReadable(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw ProvisionException.of(file + ": not a readable file");
    }
  }

  /// Makes the copies permanent.
  public void keep() {
    created.clear();
  }

  @Override
  public void close() throws IOException {
    for (Path file : created) {
      Files.deleteIfExists(file);
    }
  }
}
