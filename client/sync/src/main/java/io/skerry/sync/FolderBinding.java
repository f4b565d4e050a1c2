package io.skerry.sync;

import io.skerry.sync.endpoint.TreePath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;

/// The cluster that a folder belongs to, and the settings of its last run.
record FolderBinding(String clusterId, FolderSettings settings) {
  private static Path file(Path folder) {
    return folder.resolve(TreePath.STATE_DIRECTORY).resolve("settings");
  }

  /// Returns empty if the file is missing or corrupt, which makes the next run a first use.
  static Optional<FolderBinding> read(Path folder) throws IOException {
    Properties values = new Properties();
    try (InputStream in = Files.newInputStream(file(folder))) {
      values.load(in);
      values.setProperty("folder", folder.toString()); // it may have been moved
      return Optional.of(
          new FolderBinding(
              FolderSettings.required(values, "clusterId"), FolderSettings.fromProperties(values)));
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// Replaces the file atomically and durably. The caller holds the folder's lock.
  void write() throws IOException {
    Properties values = settings.toProperties();
    values.setProperty("clusterId", clusterId);
    Path file = file(settings.folder());
    Path temporary = file.resolveSibling("settings.new");
    Files.deleteIfExists(temporary);
    try (FileChannel out =
        FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      values.store(Channels.newOutputStream(out), null);
      out.force(true);
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    try (FileChannel directory = FileChannel.open(file.resolveSibling("."))) {
      directory.force(true);
    }
  }
}
