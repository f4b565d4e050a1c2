package io.skerry.metadata.rules.path;

import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.soabase.recordbuilder.core.RecordBuilder;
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
/// @param precondition the state that the last component must have
/// @param boundary the directory below which no symbolic link is followed
@RecordBuilder
public record FileTarget(
    int namespace,
    InodeId base,
    List<Name> names,
    boolean follow,
    OpenProof openProof,
    Optional<InodeId> expected,
    Optional<InodeId> expectedDirectory,
    Optional<Precondition> precondition,
    Optional<Boundary> boundary)
    implements FileTargetBuilder.With {
  /// The directory that the first `depth` components must lead to.
  public record Boundary(int depth, InodeId directory) {}

  /// The evidence that a caller has a file open.
  public enum OpenProof {
    /// No evidence, so path permissions apply.
    NONE,
    /// The caller opened the file at some point, and the file is still leased.
    LEASED,
    /// The caller was authorized less than 30 seconds ago.
    RECENT,
    /// Like {@link #LEASED}, for a file opened for writing.
    LEASED_FOR_WRITE,
    /// Like {@link #RECENT}, for a file opened for writing.
    RECENT_FOR_WRITE;

    public boolean isForWrite() {
      return this == LEASED_FOR_WRITE || this == RECENT_FOR_WRITE;
    }

    /// Returns whether the open is proven but its authorization is no longer recent.
    public boolean isStale() {
      return this == LEASED || this == LEASED_FOR_WRITE;
    }
  }

  public FileTarget {
    names = List.copyOf(names);
    if (openProof != OpenProof.NONE && !names.isEmpty()) {
      throw new IllegalArgumentException("an open file cannot be the base of a path");
    }
  }

  /// Creates a target without expected inodes.
  public FileTarget(
      int namespace, InodeId base, List<Name> names, boolean follow, OpenProof openProof) {
    this(
        namespace,
        base,
        names,
        follow,
        openProof,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// Creates a target without proof of an open file.
  public FileTarget(int namespace, InodeId base, List<Name> names, boolean follow) {
    this(namespace, base, names, follow, OpenProof.NONE);
  }

  /// Creates a target that does not follow a trailing symbolic link.
  public FileTarget(int namespace, InodeId base, List<Name> names) {
    this(namespace, base, names, false);
  }

  /// Returns a copy that resolves only to the given inode and directory, where present. It does not
  /// follow a trailing symbolic link and has no precondition.
  public FileTarget expecting(Optional<InodeId> inode, Optional<InodeId> directory) {
    return with()
        .follow(false)
        .expected(inode)
        .expectedDirectory(directory)
        .precondition(Optional.empty())
        .build();
  }

  /// Returns a copy with a precondition. It does not follow a trailing symbolic link.
  public FileTarget onlyIf(Precondition condition) {
    return with().follow(false).precondition(Optional.of(condition)).build();
  }

  /// Returns a copy that cannot leave a directory.
  public FileTarget beneath(Boundary limit) {
    return with().follow(false).boundary(Optional.of(limit)).build();
  }

  /// Returns a copy with another path.
  FileTarget from(InodeId directory, List<Name> path) {
    return with().base(directory).names(path).build();
  }

  /// Returns whether an expected inode or directory, a precondition or a boundary is set.
  public boolean isPinned() {
    return expected.isPresent()
        || expectedDirectory.isPresent()
        || precondition.isPresent()
        || boundary.isPresent();
  }

  /// Returns whether both targets have the same base and parent path.
  public boolean isSiblingOf(FileTarget other) {
    int parentDepth = names.size() - 1;
    return parentDepth >= 0
        && parentDepth == other.names.size() - 1
        && namespace == other.namespace
        && base.equals(other.base)
        && names.subList(0, parentDepth).equals(other.names.subList(0, parentDepth));
  }

  /// Fails with CROSS_NAMESPACE unless both targets are in the same namespace.
  public void requireSameNamespace(FileTarget other) throws RejectedException {
    if (namespace != other.namespace) {
      throw new RejectedException(ErrorCode.CROSS_NAMESPACE);
    }
  }
}
