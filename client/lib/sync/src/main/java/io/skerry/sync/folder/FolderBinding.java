package io.skerry.sync.folder;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/// The cluster that a folder belongs to, and the settings of its last run.
record FolderBinding(String clusterId, FolderSettings settings) {
  /// Returns empty if the file is missing or corrupt, which makes the next run a first use.
  ///
  /// @throws IOException if the folder's state is not this user's
  static Optional<FolderBinding> read(FolderState state) throws IOException {
    Optional<Path> directory = state.find();
    return directory.isPresent() ? read(directory.get(), state.folder()) : Optional.empty();
  }

  static Optional<FolderBinding> read(Path state, Path folder) throws IOException {
    Properties values = new Properties();
    try {
      String text =
          Files.readString(state.resolve(FolderState.SETTINGS), StandardCharsets.ISO_8859_1);
      values.load(new StringReader(text));
      values.setProperty("folder", folder.toString()); // it may have been moved
      return Optional.of(
          new FolderBinding(
              FolderSettings.required(values, "clusterId"), FolderSettings.fromProperties(values)));
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// Replaces the file atomically and durably. The caller holds the folder's lock.
  void write(Path state) throws IOException {
    Properties values = settings.toProperties();
    values.setProperty("clusterId", clusterId);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    values.store(text, null);
    DurableFiles.replace(
        state.resolve(FolderState.SETTINGS), text.toByteArray(), FileProtection.PRIVATE);
  }
}
