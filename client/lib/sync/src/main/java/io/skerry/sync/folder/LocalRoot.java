package io.skerry.sync.folder;

import io.skerry.client.FileStatus;
import io.skerry.client.Umask;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.PortableFiles;
import io.skerry.disk.Stat;
import io.skerry.proto.files.PrivateFiles;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.plan.Permissions;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Examines and creates the local directory of a sync.
final class LocalRoot {
  private LocalRoot() {}

  /// @throws IOException if the path is inaccessible, a dangling link, or not a directory
  static boolean exists(Path folder) throws IOException {
    if (Files.notExists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    if (!Files.readAttributes(folder, BasicFileAttributes.class).isDirectory()) {
      throw new NotDirectoryException(folder.toString());
    }
    return true;
  }

  /// Returns the mode for a new directory in the cluster that receives the contents of `folder`.
  static int mode(Path folder) throws IOException {
    int stored = PortableFiles.hasModes(folder) ? 0777 : Stat.usualMode(/* directory= */ true);
    return (DiskBackend.PORTABLE.status(folder, /* follow= */ true).mode() & stored) | 0700;
  }

  /// Returns whether a folder is owner-only for another reason than the umask.
  static boolean isPrivate(Path folder) throws IOException {
    return Permissions.isDeliberate(
        Entry.directory(0, Attributes.NONE.withMode(mode(folder))), Umask.ofProcess());
  }

  /// Creates `folder` and its parents, granting others no more than `source` does.
  ///
  /// @param created receives each new directory, parents first
  static void create(Path folder, FileStatus source, Consumer<Path> created) throws IOException {
    // With an ACL, the group bits are a mask and not a grant.
    int mode = source.hasAcl() ? 0700 : source.mode() | 0700;
    Path at = existingAncestor(folder);
    for (Path name : at.relativize(folder)) {
      at = at.resolve(name);
      if (!Files.isDirectory(at)) {
        if (PortableFiles.isUnix(at)) {
          Files.createDirectory(at, PortableFiles.creationMode(at, mode));
        } else {
          PrivateFiles.createDirectory(at);
        }
        created.accept(at);
      }
    }
  }

  private static Path existingAncestor(Path path) {
    Path parent = path.getParent();
    return parent == null || Files.exists(path) ? path : existingAncestor(parent);
  }

  /// Refuses a folder whose selected part overlaps the user's own files: it would upload keys, and
  /// other writers could replace the configuration.
  static void requireSeparate(Path folder, List<String> subtrees, ProcessEnvironment user)
      throws IOException {
    ProtectedPaths own = ProtectedPaths.of(user);
    Path root = ProtectedPaths.realPath(folder);
    for (String subtree : subtrees.isEmpty() ? List.of("") : subtrees) {
      Optional<Path> overlap = own.overlapping(root.resolve(subtree));
      if (overlap.isPresent()) {
        throw new IOException(
            "%s overlaps Skerry's own files in %s; select other subtrees with --only"
                .formatted(folder, overlap.get()));
      }
    }
  }

  /// Refuses a folder that overlaps the cluster directory `path` through a mount.
  static void requireDistinct(Path folder, String path) throws IOException {
    Path existing = existingAncestor(folder);
    FileStore store;
    try {
      store = Files.getFileStore(existing);
    } catch (IOException e) {
      return; // no mount table, as in a chroot
    }
    if (!store.type().equals("fuse.skerry")) {
      return;
    }
    Path real = existing.toRealPath();
    Path mountPoint = real;
    for (Path at = real; at != null && Files.getFileStore(at).equals(store); at = at.getParent()) {
      mountPoint = at;
    }
    Path mounted =
        Path.of(store.name().replaceFirst("^skerry:(//[^/]*)?", ""))
            .resolve(mountPoint.relativize(real))
            .resolve(existing.relativize(folder));
    if (mounted.startsWith(path) || Path.of(path).startsWith(mounted)) {
      throw new IOException(
          folder
              + " is a mount of "
              + mounted
              + " and overlaps "
              + path
              + "; use a local directory");
    }
  }
}
