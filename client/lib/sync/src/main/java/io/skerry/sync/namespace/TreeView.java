package io.skerry.sync.namespace;

import io.skerry.client.DirectoryListing;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Timestamps;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import java.io.IOException;
import java.util.Optional;

/// Reads a live namespace or a snapshot by relative paths, without caches and without following
/// symbolic links. Thread-safe.
record TreeView(FileSystem files, String namespace, String root, AccountTranslation accounts) {
  static TreeView live(MirrorSide side) {
    String namespace = "/" + side.namespace();
    return new TreeView(side.client().files(), namespace, namespace, side.accounts());
  }

  static TreeView of(MirrorSide side, Optional<String> snapshot) {
    return snapshot.isPresent() ? live(side).at(snapshot.get()) : live(side);
  }

  /// Returns whether this tree's entry has the same data as another tree's. Invalid content equals
  /// nothing.
  boolean hasSameData(FileStatus file, TreeView tree, FileStatus other) throws IOException {
    if (other.type() != file.type() || other.size() != file.size()) {
      return false;
    } else if (!file.isRegular()) {
      return file.linkTarget().equals(other.linkTarget());
    }
    try (FileReader one = open(file);
        FileReader two = tree.open(other)) {
      return new ContentComparison(one, two).sameValidBytes();
    }
  }

  TreeView at(String snapshot) {
    return new TreeView(files, namespace, namespace + "/.snapshots/" + snapshot, accounts);
  }

  String confined(String path) throws SkerryException {
    return confine(root + "/" + path);
  }

  /// Returns the relative form of a path from a change feed or a snapshot diff.
  String relative(String absolute) {
    return absolute.substring(Math.min(absolute.length(), namespace.length() + 1));
  }

  /// Addresses an entry by its inode, because its path may be longer than a request can be.
  private String pinned(FileStatus status) throws SkerryException {
    String start = InodePath.of(namespace, status.inode());
    return PinnedPath.beneath(start + '/', start, status.inode());
  }

  private String confine(String absolute) throws SkerryException {
    return PinnedPath.beneath(absolute, namespace, InodeId.ROOT.value());
  }

  FileStatus stat(String path) throws SkerryException {
    return files.stat(confined(path));
  }

  Optional<FileStatus> find(String path) throws SkerryException {
    try {
      return Optional.of(stat(path));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND && e.errorCode() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
      return Optional.empty();
    }
  }

  FileReader open(FileStatus file) throws SkerryException {
    return files.open(pinned(file));
  }

  DirectoryListing list(FileStatus directory) throws SkerryException {
    return files.list(pinned(directory));
  }

  /// Returns the attributes as an exact endpoint reports them.
  Attributes attributes(FileStatus status) throws SkerryException {
    return new Attributes(
        status.isSymbolicLink() ? 0 : status.mode(),
        status.isRegular() ? Timestamps.toNanos(status.path(), status.mtime()) : 0,
        PosixMetadata.read(files, status, pinned(status)).toCommon(accounts, status).encode());
  }

  /// Returns the message for a failure of one entry, such as a file without a reachable replica.
  ///
  /// @throws IOException if a whole tree is unavailable
  static String describe(IOException failure, TreeView... trees) throws IOException {
    for (TreeView tree : trees) {
      tree.stat("");
    }
    return String.valueOf(failure.getMessage());
  }
}
