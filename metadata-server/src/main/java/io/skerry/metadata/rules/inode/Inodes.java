package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.InodeExtras;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Creates, unlinks and deletes inodes.
public final class Inodes {
  /// A file with more extents is detached and purged in steps.
  static final int EXTENTS_AT_ONCE = 1_000;

  private final Overlay state;
  private final long nowNanos;

  public Inodes(Overlay state, long nowNanos) {
    this.state = state;
    this.nowNanos = nowNanos;
  }

  /// The parameters of a new inode.
  ///
  /// @param linkTarget target of a symbolic link; otherwise empty
  /// @param fileKey key ID of a regular file; otherwise 0
  /// @param device number of a device file; otherwise 0
  public record Birth(FileType type, Mode mode, String linkTarget, long fileKey, long device) {
    /// For types without a link target, key or device number.
    public static Birth plain(FileType type, Mode mode) {
      return new Birth(type, mode, "", 0, 0);
    }
  }

  /// Checks that the name does not exist and that the caller may create it.
  public void requireFree(Caller caller, PathWalk.Place place) throws RejectedException {
    if (place.entry().isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    Permissions.require(state, caller, place.directory(), Permissions.WRITE | Permissions.EXECUTE);
  }

  /// Creates an inode and its entry after checking {@link #requireCreatable}.
  public Inode create(Caller caller, PathWalk.Place place, Birth birth) throws RejectedException {
    requireFree(caller, place);
    return make(caller, place, birth);
  }

  /// Creates an inode and its entry. The name and permissions must already have been checked.
  public Inode make(Caller caller, PathWalk.Place place, Birth birth) {
    Inode directory = place.directory();
    int namespace = directory.namespace();
    InodeId id = new InodeId(state.next(Counter.Kind.INODE, namespace));
    AclRules.Inherited rights = rights(directory, birth);
    boolean isDirectory = birth.type() == FileType.DIRECTORY;
    Inode inode =
        new Inode(
            namespace,
            id,
            birth.type(),
            ownership(caller, directory, birth, rights.mode()),
            Inode.Times.allAt(nowNanos),
            birth.linkTarget().getBytes(StandardCharsets.UTF_8).length,
            isDirectory ? 2 : 1,
            1,
            isDirectory ? directory.id().value() : 0,
            birth.linkTarget(),
            birth.fileKey(),
            0,
            extras(directory, birth, rights.entries()));
    state.put(inode);
    state.add(Counter.Kind.INODES_LIVE, namespace, 1);
    new Dentries(state, nowNanos).add(directory, place.name(), inode);
    return inode;
  }

  /// Decrements the link count and deletes the inode when it reaches zero.
  public void unlink(Inode inode) {
    if (inode.directory() || inode.links() == 1) {
      forget(inode);
    } else {
      state.put(inode.withLinks(inode.links() - 1).touched(nowNanos));
    }
  }

  /// Deletes an unlinked inode, or detaches it for background purging if it is open or large.
  private void forget(Inode inode) {
    if (inode.type() == FileType.REGULAR) {
      FileContent content = new FileContent(state, inode, nowNanos);
      if (state.holds().held(inode.namespace(), inode.id()) || !content.small(EXTENTS_AT_ONCE)) {
        detach(inode.touched(nowNanos));
        return;
      }
      forgetKey(inode);
      content.purge(EXTENTS_AT_ONCE);
    } else if (inode.directory() && inode.children() > 0) {
      detach(inode);
      return;
    }
    drop(inode);
  }

  /// Releases the file's key, after which the file can no longer be accessed.
  public Inode forgetKey(Inode file) {
    if (file.fileKey() == 0) {
      return file;
    }
    FileContent.forgetFile(state, file.namespace(), file.fileKey());
    Inode without = file.withFileKey(0);
    state.put(without);
    return without;
  }

  /// Deletes an inode that has no extents or entries left, along with its xattrs and ACL
  /// references.
  public void drop(Inode inode) {
    ExtendedAttributes.drop(state, inode);
    Acls acls = new Acls(state, inode.namespace());
    acls.release(inode.extras().acl());
    acls.release(inode.extras().defaultAcl());
    state.delete(inode.key());
    state.add(Counter.Kind.INODES_LIVE, inode.namespace(), -1);
  }

  /// Queues an unlinked inode and its subtree for purging once they are no longer open. Clears a
  /// directory's parent, so that its descendants no longer resolve to the root.
  void detach(Inode inode) {
    Inode nameless = inode.withLinks(0);
    state.put(inode.directory() ? nameless.withName(0, "") : nameless);
    long sequence = state.next(Counter.Kind.DETACHED, 0);
    state.put(new DetachedInode(sequence, inode.namespace(), inode.id()));
  }

  /// Restricts the requested mode by the directory's default ACL or, if there is none, by the
  /// umask.
  private AclRules.Inherited rights(Inode directory, Birth birth) {
    long defaults = directory.extras().defaultAcl();
    return defaults == 0 || birth.type() == FileType.SYMBOLIC_LINK
        ? new AclRules.Inherited(birth.mode().effective(), List.of())
        : AclRules.inherited(
            Acls.entries(state, directory.namespace(), defaults), birth.mode().unmasked());
  }

  private InodeExtras extras(Inode directory, Birth birth, List<Acl.Entry> entries) {
    Acls acls = new Acls(state, directory.namespace());
    List<Acl.Entry> defaults =
        birth.type() == FileType.DIRECTORY
            ? Acls.entries(state, directory.namespace(), directory.extras().defaultAcl())
            : List.of();
    return InodeExtras.of(birth.device(), acls.use(entries), acls.use(defaults));
  }

  /// The caller becomes the owner. In a setgid directory, the group is inherited.
  private static Inode.Ownership ownership(Caller caller, Inode directory, Birth birth, int bits) {
    int mode = bits;
    boolean inherits = (directory.ownership().mode() & Permissions.SETGID) != 0;
    int gid = inherits ? directory.ownership().gid() : caller.gid();
    if (inherits && birth.type() == FileType.DIRECTORY) {
      mode |= Permissions.SETGID;
    } else if (inherits) {
      mode = Permissions.inherited(caller, mode, gid);
    }
    return new Inode.Ownership(caller.uid(), gid, mode);
  }
}
