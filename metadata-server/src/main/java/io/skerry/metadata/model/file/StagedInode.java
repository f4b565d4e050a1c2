package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.PosixId;
import java.util.OptionalLong;

/// An unlinked file that is being written and will be published under a name (ADR 0033).
///
/// @param tag identifies the content to a writer that resumes; empty if it cannot be resumed
/// @param session the session of the latest writer
/// @param firstVersion the data version at which the latest writer started
/// @param superseded whether a later attempt has the same destination
/// @param checkpoint the length of the prefix that is known to be complete; empty for the whole
///   file. Data and cloned ranges arrive in separate requests, so the rest may have gaps.
public record StagedInode(
    Destination destination,
    InodeId inode,
    String tag,
    long session,
    long firstVersion,
    boolean superseded,
    OptionalLong checkpoint)
    implements Row {
  /// A name that one user intends to create. The directory may no longer exist.
  public record Destination(int namespace, InodeId directory, int uid, Name name) {
    /// Returns the destination of the files that were created without a name, as with `O_TMPFILE`.
    /// No caller has its uid, so no upload can address or supersede them.
    public static Destination unnamed(int namespace, InodeId directory) {
      return new Destination(namespace, directory, PosixId.INVALID, new Name("#"));
    }

    public boolean isUnnamed() {
      return uid == PosixId.INVALID;
    }

    /// Returns the range of the files staged for this destination, oldest first.
    public RowRange<StagedInode> attempts() {
      return prefix().range(Table.STAGED);
    }

    public RowKey<StagedInode> key(InodeId inode) {
      return prefix().int64(inode.value()).key(Table.STAGED);
    }

    private KeyBytes prefix() {
      return new KeyBytes()
          .inode(namespace, directory)
          .int32(uid)
          .raw(name.utf8())
          .raw(new byte[1]);
    }
  }

  /// Returns the range of the files that one user has staged in a directory.
  public static RowRange<StagedInode> of(int namespace, InodeId directory, int uid) {
    return new KeyBytes().inode(namespace, directory).int32(uid).range(Table.STAGED);
  }

  public static RowRange<StagedInode> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.STAGED);
  }

  @Override
  public RowKey<StagedInode> key() {
    return destination.key(inode);
  }

  public int namespace() {
    return destination.namespace();
  }

  public RowKey<Inode> inodeKey() {
    return Inode.key(namespace(), inode);
  }

  public StagedInode asSuperseded() {
    return new StagedInode(destination, inode, tag, session, firstVersion, true, checkpoint);
  }

  public StagedInode withCheckpoint(OptionalLong length) {
    return new StagedInode(destination, inode, tag, session, firstVersion, superseded, length);
  }
}
