package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/// A file, directory, symbolic link or special file in a namespace.
///
/// @param size size in bytes; for a symbolic link, the length of its target
/// @param version increases with every data change
/// @param parent a directory's parent (the root is its own parent); for other types, the directory
///   of the primary link. An unlinked file keeps its last directory, or has the one in which it was
///   staged, because shares and scopes still apply to it
/// @param linkTarget target of a symbolic link; otherwise empty
/// @param fileKey ID of the key that encrypts a regular file's new chunks; otherwise 0
/// @param children number of entries in a directory; otherwise 0
/// @param extras rarely used fields
@RecordBuilder
public record Inode(
    int namespace,
    InodeId id,
    FileType type,
    Ownership ownership,
    Times times,
    long size,
    int links,
    long version,
    long parent,
    String linkTarget,
    long fileKey,
    long children,
    InodeExtras extras)
    implements Row, InodeBuilder.With {

  /// Creates an inode without extras.
  public Inode(
      int namespace,
      InodeId id,
      FileType type,
      Ownership ownership,
      Times times,
      long size,
      int links,
      long version,
      long parent,
      String linkTarget,
      long fileKey,
      long children) {
    this(
        namespace,
        id,
        type,
        ownership,
        times,
        size,
        links,
        version,
        parent,
        linkTarget,
        fileKey,
        children,
        InodeExtras.NONE);
  }

  /// Owner, group and mode.
  ///
  /// @param mode permission bits, at most 07777
  public record Ownership(int uid, int gid, int mode, ModeOrigin origin) {
    /// Creates the ownership of an inode whose mode somebody has set.
    public Ownership(int uid, int gid, int mode) {
      this(uid, gid, mode, ModeOrigin.CHOSEN);
    }

    /// Returns a copy with a mode that changed as a side effect, and keeps its origin.
    public Ownership withMode(int changed) {
      return new Ownership(uid, gid, changed, origin);
    }

    public Ownership withOwner(int user, int group) {
      return new Ownership(user, group, mode, origin);
    }

    public Ownership withOrigin(ModeOrigin changed) {
      return new Ownership(uid, gid, mode, changed);
    }
  }

  /// Nanoseconds since the epoch, UTC.
  public record Times(long atimeNanos, long mtimeNanos, long ctimeNanos) {
    public static Times allAt(long nanos) {
      return new Times(nanos, nanos, nanos);
    }
  }

  public static RowKey<Inode> key(int namespace, InodeId id) {
    KeyBytes key = new KeyBytes(Integer.BYTES + Long.BYTES);
    return key.inode(namespace, id).key(Table.INODE);
  }

  @Override
  public RowKey<Inode> key() {
    return key(namespace, id);
  }

  /// Returns the range of a namespace's inodes with a higher number than `number`.
  public static RowRange<Inode> after(int namespace, long number) {
    return new RowRange<>(
        Table.INODE,
        new KeyBytes().int32(namespace).build(),
        key(namespace, new InodeId(number + 1)).bytes());
  }

  public boolean isDirectory() {
    return type == FileType.DIRECTORY;
  }

  /// Returns whether the inode can be accessed by ID: it is linked, or it is an unlinked file that
  /// may still be open. Purging starts by clearing the file key.
  public boolean isAccessibleById() {
    return links > 0 || (type == FileType.REGULAR && fileKey != 0);
  }

  /// Returns a copy of a directory with only the fields that affect path resolution and search
  /// permission.
  public Inode forTraversal() {
    Sharing shares = extras.sharing();
    return new Inode(
        namespace,
        id,
        type,
        ownership,
        Times.allAt(0),
        0,
        Math.min(links, 1),
        0,
        parent,
        "",
        0,
        0,
        InodeExtras.of(
            0, extras.acl(), 0, shares.saves().isEmpty() ? shares : shares.withSaves(List.of())));
  }

  public Inode withParent(InodeId changed) {
    return with().parent(changed.value()).build();
  }

  /// Returns a copy with another primary link. Directory 0 and an empty name mean no link.
  public Inode withName(long directory, String changed) {
    return with().parent(directory).extras(extras.withName(changed)).build();
  }

  /// Returns a copy with another key for future chunks.
  @Override
  public Inode withFileKey(long changed) {
    return with().fileKey(changed).extras(extras.withKeyExposed(false)).build();
  }

  /// Returns a copy with new entry and link counts, and with mtime and ctime set to `nanos`.
  public Inode withChildren(long changed, int changedLinks, long nanos) {
    return with()
        .times(new Times(times.atimeNanos, nanos, nanos))
        .links(changedLinks)
        .children(changed)
        .build();
  }

  /// Returns a copy with the next data version and the given size and timestamps.
  ///
  /// @param floor the result of `Overlay.versionFloor`
  public Inode withContent(long floor, long changedSize, long mtimeNanos, long ctimeNanos) {
    return with()
        .times(new Times(times.atimeNanos, mtimeNanos, ctimeNanos))
        .size(changedSize)
        .version(Math.max(version, floor) + 1)
        .extras(extras.withNewData(Appends.NONE))
        .build();
  }

  /// Like {@link #withContent}, for a change that only appends.
  public Inode withAppended(long floor, long changedSize, long nanos) {
    Inode written = withContent(floor, changedSize, nanos, nanos);
    return written.withExtras(extras.withNewData(extras.appends().plus(version, written.version)));
  }

  /// Returns whether the file has at most been appended to since `openedVersion`, so that readers
  /// of that version can continue (ADR 0015).
  public boolean extendsVersion(long openedVersion) {
    return extras.appends().includes(openedVersion, version);
  }

  /// Returns a copy with a version that does not count as an extension of any earlier one.
  @Override
  public Inode withVersion(long changed) {
    return with().version(changed).extras(extras.withAppends(Appends.NONE)).build();
  }

  public Sharing sharing() {
    return extras.sharing();
  }

  public Inode withSharing(Sharing changed) {
    return withExtras(extras.withSharing(changed));
  }

  public ObjectAttributes object() {
    return extras.object();
  }

  public Inode withObject(ObjectAttributes changed) {
    return withExtras(extras.withObject(changed));
  }

  /// Returns a copy that records that the same data now resides in other chunks.
  public Inode withNextLayout() {
    return withExtras(extras.withNextLayout());
  }

  public Inode withCtime(long nanos) {
    return withTimes(new Times(times.atimeNanos, times.mtimeNanos, nanos));
  }
}
