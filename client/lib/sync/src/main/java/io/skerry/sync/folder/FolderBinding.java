package io.skerry.sync.folder;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.sync.internal.endpoint.TreePath;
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
  private static Path file(Path folder) {
    return folder.resolve(TreePath.STATE_DIRECTORY).resolve("settings");
  }

  /// Returns empty if the file is missing or corrupt, which makes the next run a first use.
  ///
  /// @throws IOException if the state directory or the file is not this user's
  static Optional<FolderBinding> read(FolderTrust trust) throws IOException {
    trust.requireTrusted();
    Properties values = new Properties();
    try {
      String text = Files.readString(file(trust.folder()), StandardCharsets.ISO_8859_1);
      values.load(new StringReader(text));
      values.setProperty("folder", trust.folder().toString()); // it may have been moved
      FolderBinding binding =
          new FolderBinding(
              FolderSettings.required(values, "clusterId"), FolderSettings.fromProperties(values));
      if (!text.equals(signed(trust, text.substring(text.indexOf('\n') + 1)))) {
        throw trust.refusal();
      }
      return Optional.of(binding);
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String signed(FolderTrust trust, String text) throws IOException {
    return "#" + trust.sign(text) + "\n" + text;
  }

  /// Replaces the file atomically and durably. The caller holds the folder's lock.
  void write(FolderTrust trust) throws IOException {
    Properties values = settings.toProperties();
    values.setProperty("clusterId", clusterId);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    values.store(text, null);
    DurableFiles.replace(
        file(settings.folder()),
        signed(trust, text.toString(StandardCharsets.ISO_8859_1)),
        FileProtection.READABLE);
  }
}
