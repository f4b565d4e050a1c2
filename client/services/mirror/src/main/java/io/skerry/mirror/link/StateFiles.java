package io.skerry.mirror.link;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Durable changes to files that only their owner may read.
public final class StateFiles {
  private StateFiles() {}

  /// Creates a directory and its missing ancestors with mode 0700.
  public static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectories(parent(directory));
      PrivateFiles.createDirectories(directory);
      DurableFiles.sync(parent(directory));
    }
  }

  /// Creates or replaces a file atomically, with mode 0600.
  public static void write(Path file, String text) throws IOException {
    createDirectories(parent(file));
    DurableFiles.replace(file, text, FileProtection.PRIVATE);
  }

  /// Returns the sorted entries of a directory; none if it does not exist.
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /// Deletes a tree if it exists, without following symbolic links.
  public static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : list(path)) {
        delete(entry);
      }
    }
    Files.deleteIfExists(path);
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.toAbsolutePath().getParent());
  }
}
