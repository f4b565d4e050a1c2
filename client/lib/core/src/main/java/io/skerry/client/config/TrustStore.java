package io.skerry.client.config;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Records of the local clusters and 0.1.0 sync states that this user has created. Those lie among
/// ordinary files, where a download can imitate them; ownership proves nothing, because the user
/// owns every download. The records are therefore kept in the user's state directory. Thread-safe.
public record TrustStore(Path directory) {
  /// The file in a synchronized folder that names the folder's state.
  public static final String FOLDER_ID = ".skerry-sync/id";

  public static TrustStore of(ProcessEnvironment environment) {
    return new TrustStore(environment.stateDirectory().resolve("trusted"));
  }

  /// Returns a record, or empty if there is none.
  ///
  /// @param name a plain file name
  public Optional<String> read(String name) throws IOException {
    Path file = directory.resolve(name);
    return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
  }

  /// Returns the records whose names begin with `prefix`.
  List<String> readAll(String prefix) throws IOException {
    List<String> records = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefix + "*")) {
        for (Path file : files) {
          read(String.valueOf(file.getFileName())).ifPresent(records::add);
        }
      }
    }
    return records;
  }

  /// Replaces a record atomically and durably. Only the user can read it.
  public void write(String name, String text) throws IOException {
    PrivateFiles.createDirectories(directory);
    DurableFiles.replace(directory.resolve(name), text, FileProtection.PRIVATE);
  }

  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }
}
