package io.skerry.metadata.store;

import io.skerry.proto.files.DurableFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// File system helpers for syncing, copying and deleting the store's files.
public final class Directories {
  private Directories() {}

  /// Syncs all files in a directory, then the directory itself.
  static void forceAll(Path directory) throws IOException {
    for (Path file : list(directory)) {
      DurableFiles.sync(file);
    }
    DurableFiles.sync(directory);
  }

  /// Returns a directory's entries sorted by name, or an empty list if it does not exist.
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /// Deletes a directory tree if it exists.
  public static void delete(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }

  public static Path parent(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IllegalArgumentException(file + " has no parent directory");
    }
    return parent;
  }

  /// Copies a directory tree. Immutable SST and blob files are hard-linked where possible.
  public static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    for (Path file : list(from)) {
      Path target = to.resolve(file.getFileName().toString());
      boolean immutable = file.toString().endsWith(".sst") || file.toString().endsWith(".blob");
      if (Files.isDirectory(file)) {
        copy(file, target);
      } else if (!immutable || !tryLink(file, target)) {
        Files.copy(file, target);
      }
    }
  }

  private static boolean tryLink(Path file, Path target) throws IOException {
    try {
      Files.createLink(target, file);
      return true;
    } catch (UnsupportedOperationException | FileSystemException e) {
      return false; // probably another file system; fall back to copying
    }
  }
}
