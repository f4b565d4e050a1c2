package io.skerry.fuse.writeback;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.fuse.protocol.NodeAttributes;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A delegated inode, including the effect of its queued changes. Guarded by its [DelegatedTree].
final class CachedInode {
  static final int SETUID = 04000;
  static final int SETGID = 02000;

  final long id;
  final FileType type;
  Dentry dentry;

  /// The mode as the cluster shows it.
  int mode;

  /// The mode that the entry was created with, until a program sets one.
  @Nullable RequestedMode requested;

  /// Whether a directory is in a share; empty if that is not known.
  Optional<Boolean> inShare = Optional.empty();

  int uid;
  int gid;
  int links;
  long size;
  Instant atime;
  Instant mtime;
  Instant ctime;

  /// The creation, until it is sent. Later changes to a file or symbolic link are merged into it.
  @Nullable QueuedChange unsent;

  /// The sequence number of the last change to this inode or its entries.
  long lastChange;

  /// Set permanently once the cluster may change the inode without this cache seeing it.
  boolean synchronous;

  /// Nonzero while the cluster may have other timestamps or another link count for this directory.
  /// Each invalidation stores a new value.
  long invalidation;

  CachedInode(long id, FileType type, Dentry dentry, Instant now) {
    this.id = id;
    this.type = type;
    this.dentry = dentry;
    this.links = type == FileType.DIRECTORY ? 2 : 1;
    this.atime = now;
    this.mtime = now;
    this.ctime = now;
  }

  boolean isDirectory() {
    return type == FileType.DIRECTORY;
  }

  void load(FileStatus status) {
    mode = status.mode();
    uid = status.uid();
    gid = status.gid();
    links = status.links();
    size = status.size();
    atime = status.atime();
    mtime = status.mtime();
    ctime = status.ctime();
    invalidation = 0;
  }

  void apply(AttributeUpdate update, Instant now) {
    mode = update.mode().orElse(mode);
    requested = update.mode().isPresent() ? null : requested;
    uid = update.uid().orElse(uid);
    gid = update.gid().orElse(gid);
    atime = update.atime().orElse(atime);
    mtime = update.mtime().orElse(mtime);
    ctime = now;
  }

  void markModified(Instant now) {
    mtime = now;
    ctime = now;
  }

  NodeAttributes attributes() {
    return new NodeAttributes(
        id, size, size, type.modeBits() | mode, links, uid, gid, 0, atime, mtime, ctime);
  }

  /// Returns the permissions in the form from which the server learns how they came about.
  private EntryAttributes permissions(boolean creates) {
    if (requested == null || (requested.effective() & 077) != 0) {
      return EntryAttributes.ofMode(mode);
    }
    EntryAttributes ownerOnly = EntryAttributes.ofMode(mode & ~077);
    return creates && !requested.isOwnerOnlyByUmask()
        ? ownerOnly.inheriting()
        : ownerOnly.withFromUmask(true);
  }

  EntryAttributes toEntryAttributes(boolean creates) {
    return permissions(creates)
        .withTimes(Optional.of(atime), Optional.of(mtime))
        .withOwners(
            Optional.of(Integer.toUnsignedString(uid)), Optional.of(Integer.toUnsignedString(gid)));
  }
}
