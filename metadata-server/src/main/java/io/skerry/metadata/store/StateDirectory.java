package io.skerry.metadata.store;

import io.skerry.metadata.codec.CodecException;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// The on-disk layout of a store: an identity file, databases named `rows-N`, and a pointer file
/// that names the current database. The pointer is replaced by an atomic rename, so after a crash
/// either the old or the new database is current.
record StateDirectory(Path directory) {
  private static final String DATABASE = "rows-";
  private static final String FIRST = DATABASE + 1;

  /// Verifies the directory's identity, or initializes it if the directory is empty.
  ///
  /// @throws StoreRefusedException if the identity is missing or different
  static StateDirectory claim(Path directory, GroupIdentity identity) throws IOException {
    Path file = directory.resolve(MetadataStore.IDENTITY);
    if (!Files.exists(file)) {
      // The first start may have been interrupted while writing the identity file.
      DurableFiles.deleteTemporaries(file);
      if (!Directories.list(directory).isEmpty()) {
        throw new StoreRefusedException(
            "metadata state in " + directory + " has no identity file",
            "move the directory's files aside and restart the server");
      }
      Files.createDirectories(directory);
      DurableFiles.replace(file, identity.encode(), FileProtection.READABLE);
      DurableFiles.sync(Directories.parent(directory));
      return new StateDirectory(directory);
    }
    GroupIdentity found = readIdentity(file);
    if (!found.equals(identity)) {
      throw new StoreRefusedException(
          "metadata state in "
              + directory
              + " belongs to "
              + found
              + ", but this server is configured for "
              + identity,
          "check dataDir in the configuration");
    }
    return new StateDirectory(directory);
  }

  static GroupIdentity readIdentity(Path file) throws IOException {
    try {
      return GroupIdentity.decode(Files.readAllBytes(file));
    } catch (CodecException e) {
      throw new StoreRefusedException(
          "metadata state: " + file + " is corrupt (" + e.getMessage() + ")", e);
    }
  }

  static StoreRefusedException unreadable(Path directory, RocksDBException e) {
    boolean corrupt = e.getStatus() == null || e.getStatus().getCode() == Status.Code.Corruption;
    String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("unknown reason");
    return new StoreRefusedException(
        "metadata state in "
            + directory
            + (corrupt ? " is corrupt (" : " cannot be opened (")
            + reason
            + ")",
        "nothing was changed. Move this group's whole directory aside and restart the"
            + " server to fetch the state from its peers",
        e);
  }

  /// Opens the current database, creating it on first use, and cleans up after an interrupted load.
  Database openCurrent() throws IOException, RocksDBException {
    Path pointer = directory.resolve(MetadataStore.POINTER);
    String name;
    try {
      name = Files.readString(pointer, StandardCharsets.US_ASCII).strip();
    } catch (NoSuchFileException e) {
      return openFirst();
    }
    if (!name.startsWith(DATABASE) || !Files.isDirectory(directory.resolve(name))) {
      throw new StoreRefusedException(
          "metadata state in "
              + directory
              + " is incomplete: "
              + pointer
              + " refers to missing database "
              + name);
    }
    Database database = Database.open(directory.resolve(name), false);
    for (Path other : databases()) {
      if (!other.getFileName().toString().equals(name)) {
        Directories.delete(other);
      }
    }
    return database;
  }

  /// Copies a checkpoint into this directory and opens it, without making it current.
  Database importCheckpoint(Path rows) throws IOException, RocksDBException {
    Path fresh = directory.resolve(DATABASE + (highestDatabaseNumber() + 1));
    Directories.copy(rows, fresh);
    Directories.forceAll(fresh);
    DurableFiles.sync(directory);
    return Database.open(fresh, false);
  }

  /// Durably makes a database the current one.
  static void setCurrent(Path directory, Path database) throws IOException {
    String name = database.getFileName() + "\n";
    DurableFiles.replace(
        directory.resolve(MetadataStore.POINTER),
        name.getBytes(StandardCharsets.US_ASCII),
        FileProtection.READABLE);
  }

  private Database openFirst() throws IOException, RocksDBException {
    for (Path found : databases()) {
      if (!found.getFileName().toString().equals(FIRST)) {
        throw new StoreRefusedException(
            "metadata state in " + directory + " is missing the file " + MetadataStore.POINTER);
      }
    }
    Database database = Database.open(directory.resolve(FIRST), true);
    DurableFiles.sync(directory);
    setCurrent(directory, database.directory());
    return database;
  }

  private int highestDatabaseNumber() throws IOException {
    int highest = 0;
    for (Path path : databases()) {
      String number = path.getFileName().toString().substring(DATABASE.length());
      try {
        highest = Math.max(highest, Integer.parseInt(number));
      } catch (NumberFormatException e) {
        throw new IOException("unexpected entry " + path, e);
      }
    }
    return highest;
  }

  private List<Path> databases() throws IOException {
    return Directories.list(directory).stream()
        .filter(path -> path.getFileName().toString().startsWith(DATABASE))
        .toList();
  }
}
