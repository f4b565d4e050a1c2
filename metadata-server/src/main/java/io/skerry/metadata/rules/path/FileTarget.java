package io.skerry.metadata.rules.path;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// A file as a request names it: a start inode and the names to walk from it.
///
/// @param names empty means the start itself
/// @param follow whether a symbolic link in the last name is followed; those before it always are
/// @param opened how far the caller has proven to have the start, a file, open
/// @param expected what the last name must stand for
/// @param expectedDirectory where the names before the last must lead
public record FileTarget(
    int namespace,
    InodeId base,
    List<Name> names,
    boolean follow,
    Opened opened,
    Optional<InodeId> expected,
    Optional<InodeId> expectedDirectory) {
  /// What a caller has shown of an open of the file.
  public enum Opened {
    /// Nothing: the way there counts.
    NO,
    /// The service holds the file, which the caller opened once.
    HELD,
    /// The caller was let in less than half a minute ago.
    LATELY,
    /// Like HELD, of an open for writing.
    HELD_TO_WRITE,
    /// Like LATELY, of an open for writing.
    LATELY_TO_WRITE;

    public boolean toWrite() {
      return this == HELD_TO_WRITE || this == LATELY_TO_WRITE;
    }

    /// Whether it was proven, but long ago.
    public boolean stale() {
      return this == HELD || this == HELD_TO_WRITE;
    }
  }

  public FileTarget {
    names = List.copyOf(names);
    if (opened != Opened.NO && !names.isEmpty()) {
      throw new IllegalArgumentException("an open file leads nowhere");
    }
  }

  /// One of which nothing is expected.
  public FileTarget(int namespace, InodeId base, List<Name> names, boolean follow, Opened opened) {
    this(namespace, base, names, follow, opened, Optional.empty(), Optional.empty());
  }

  /// One that the caller finds by the way there.
  public FileTarget(int namespace, InodeId base, List<Name> names, boolean follow) {
    this(namespace, base, names, follow, Opened.NO);
  }

  /// One whose last name means the link itself.
  public FileTarget(int namespace, InodeId base, List<Name> names) {
    this(namespace, base, names, false);
  }

  /// The same name while it stands for this inode, and in this directory, as far as they are given.
  /// A link there is not followed.
  public FileTarget expecting(Optional<InodeId> inode, Optional<InodeId> directory) {
    return new FileTarget(namespace, base, names, false, opened, inode, directory);
  }

  /// Whether anything is expected of it.
  public boolean pinned() {
    return expected.isPresent() || expectedDirectory.isPresent();
  }

  /// Whether both are names at the end of the same way.
  public boolean beside(FileTarget other) {
    int way = names.size() - 1;
    return way >= 0
        && way == other.names.size() - 1
        && namespace == other.namespace
        && base.equals(other.base)
        && names.subList(0, way).equals(other.names.subList(0, way));
  }
}
