package io.skerry.metadata.rules.path;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Identifies a file in a request by a base inode and a relative path.
///
/// @param names the path components; empty for the base itself
/// @param follow whether to follow a symbolic link in the last component; earlier ones are always
///   followed
/// @param openProof the caller's proof that it has the base file open
/// @param expected the inode that the last component must refer to
/// @param expectedDirectory the directory that must contain the last component
public record FileTarget(
    int namespace,
    InodeId base,
    List<Name> names,
    boolean follow,
    Opened opened,
    Optional<InodeId> expected,
    Optional<InodeId> expectedDirectory) {
  /// The evidence that a caller has a file open.
  public enum Opened {
    /// No evidence, so path permissions apply.
    NO,
    /// The caller opened the file at some point, and the file is still leased.
    HELD,
    /// The caller was authorized less than 30 seconds ago.
    LATELY,
    /// Like {@link #LEASED}, for a file opened for writing.
    HELD_TO_WRITE,
    /// Like {@link #RECENT}, for a file opened for writing.
    LATELY_TO_WRITE;

    public boolean toWrite() {
      return this == HELD_TO_WRITE || this == LATELY_TO_WRITE;
    }

    /// Returns whether the open is proven but its authorization is no longer recent.
    public boolean stale() {
      return this == HELD || this == HELD_TO_WRITE;
    }
  }

  public FileTarget {
    names = List.copyOf(names);
    if (opened != Opened.NO && !names.isEmpty()) {
      throw new IllegalArgumentException("an open file cannot be the base of a path");
    }
  }

  /// Creates a target without expected inodes.
  public FileTarget(int namespace, InodeId base, List<Name> names, boolean follow, Opened opened) {
    this(namespace, base, names, follow, opened, Optional.empty(), Optional.empty());
  }

  /// Creates a target without proof of an open file.
  public FileTarget(int namespace, InodeId base, List<Name> names, boolean follow) {
    this(namespace, base, names, follow, Opened.NO);
  }

  /// Creates a target that does not follow a trailing symbolic link.
  public FileTarget(int namespace, InodeId base, List<Name> names) {
    this(namespace, base, names, false);
  }

  /// Returns a copy that resolves only to the given inode and directory, where present. It does not
  /// follow a trailing symbolic link.
  public FileTarget expecting(Optional<InodeId> inode, Optional<InodeId> directory) {
    return new FileTarget(namespace, base, names, false, opened, inode, directory);
  }

  /// Returns whether an expected inode or directory is set.
  public boolean pinned() {
    return expected.isPresent() || expectedDirectory.isPresent();
  }

  /// Returns whether both targets have the same base and parent path.
  public boolean beside(FileTarget other) {
    int way = names.size() - 1;
    return way >= 0
        && way == other.names.size() - 1
        && namespace == other.namespace
        && base.equals(other.base)
        && names.subList(0, way).equals(other.names.subList(0, way));
  }
}
