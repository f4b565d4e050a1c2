package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.version.DeletedDirectories;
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
  static final int MAX_IMMEDIATE_EXTENTS = 1_000;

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
  public record Spec(FileType type, Mode mode, String linkTarget, long fileKey, long device) {
    /// For types without a link target, key or device number.
    public static Spec plain(FileType type, Mode mode) {
      return new Spec(type, mode, "", 0, 0);
    }
  }

  /// Checks that the name does not exist and that the caller may create it.
  public void requireCreatable(Caller caller, PathWalk.Slot slot) throws RejectedException {
    if (slot.entry().isPresent()) {
      throw new RejectedException(ErrorCode.ALREADY_EXISTS);
    }
    Permissions.require(state, caller, slot.directory(), Permissions.WRITE | Permissions.EXECUTE);
  }

  /// Creates an inode and its entry after checking {@link #requireCreatable}.
  public Inode create(Caller caller, PathWalk.Slot slot, Spec spec) throws RejectedException {
    requireCreatable(caller, slot);
    return createUnchecked(caller, slot, spec);
  }

  /// Creates an inode and its entry. The name and permissions must already have been checked.
  public Inode createUnchecked(Caller caller, PathWalk.Slot slot, Spec spec) {
    Inode directory = slot.directory();
    int namespace = directory.namespace();
    InodeId id = state.nextInode(namespace);
    AclRules.Inherited permissions = initialPermissions(directory, spec);
    boolean isDirectory = spec.type() == FileType.DIRECTORY;
    Inode inode =
        new Inode(
            namespace,
            id,
            spec.type(),
            ownership(caller, directory, spec, permissions.mode())
                .withOrigin(origin(directory, spec)),
            Inode.Times.allAt(nowNanos),
            spec.linkTarget().getBytes(StandardCharsets.UTF_8).length,
            isDirectory ? 2 : 1,
            1,
            isDirectory ? directory.id().value() : 0,
            spec.linkTarget(),
            spec.fileKey(),
            0,
            extras(directory, spec, permissions.entries()));
    inode = new Offers(state, caller).offered(inode, directory.id());
    state.put(inode);
    state.add(Counter.Kind.INODES_LIVE, namespace, 1);
    new Dentries(state, nowNanos).add(directory, slot.name(), inode);
    return inode;
  }

  /// Creates a private regular file without a name. The directory determines its quota and scope.
  public Inode createUnlinked(Caller caller, Inode directory, long fileKey) {
    int namespace = directory.namespace();
    Spec spec = Spec.plain(FileType.REGULAR, Mode.of(0600));
    Inode file =
        new Inode(
            namespace,
            state.nextInode(namespace),
            spec.type(),
            ownership(caller, directory, spec, spec.mode().effective()),
            Inode.Times.allAt(nowNanos),
            /* size= */ 0,
            /* links= */ 0,
            /* version= */ 1,
            /* parent= */ directory.id().value(),
            /* linkTarget= */ "",
            fileKey,
            /* children= */ 0,
            InodeExtras.NONE.withQuota(directory.extras().quota()));
    state.put(file);
    state.add(Counter.Kind.INODES_LIVE, namespace, 1);
    return file;
  }

  /// Returns a file with the group, mode and ACL that it would get if created in `directory` now.
  public Inode inherit(Caller caller, Inode directory, Inode file, Mode mode) {
    Spec spec = Spec.plain(FileType.REGULAR, mode);
    AclRules.Inherited permissions = initialPermissions(directory, spec);
    Acls acls = new Acls(state, directory.namespace());
    long acl = acls.acquire(permissions.entries());
    acls.release(file.extras().acl());
    return file.withOwnership(
            ownership(caller, directory, spec, permissions.mode())
                .withOrigin(origin(directory, spec)))
        .withExtras(file.extras().withAcl(acl));
  }

  private ModeOrigin origin(Inode directory, Spec spec) {
    return Privacy.origin(state, spec.mode(), directory.extras().defaultAcl() == 0);
  }

  /// Decrements the link count and deletes the inode when it reaches zero.
  public void unlink(Inode inode) {
    if (inode.isDirectory() || inode.links() == 1) {
      deleteOrDetach(inode);
    } else {
      state.put(inode.withLinks(inode.links() - 1).withCtime(nowNanos));
    }
  }

  /// Deletes an unlinked inode, or detaches it for background purging if it is open or large.
  private void deleteOrDetach(Inode inode) {
    if (inode.type() == FileType.REGULAR) {
      FileContent content = new FileContent(state, inode, nowNanos);
      if (state.leases().isLeased(inode.namespace(), inode.id())
          || !content.hasAtMostExtents(MAX_IMMEDIATE_EXTENTS)) {
        detach(inode.withCtime(nowNanos));
        return;
      }
      releaseKey(inode);
      content.purge(MAX_IMMEDIATE_EXTENTS);
    } else if (inode.isDirectory() && inode.children() > 0) {
      detach(inode);
      return;
    }
    delete(inode);
  }

  /// Deletes an unlinked file even if it is open. A large one is purged in part now, so that quota
  /// is available to the same command, and the rest in the background.
  public void discard(Inode unlinked) {
    Inode file = releaseKey(unlinked);
    if (new FileContent(state, file, nowNanos).purge(MAX_IMMEDIATE_EXTENTS)) {
      delete(file);
    } else {
      detach(file);
    }
  }

  /// Releases the file's key, after which the file can no longer be accessed.
  public Inode releaseKey(Inode file) {
    if (file.fileKey() == 0) {
      return file;
    }
    ChunkReferences.releaseFileKey(state, file.namespace(), file.fileKey());
    Inode keyless = file.withFileKey(0);
    state.put(keyless);
    return keyless;
  }

  /// Deletes an inode that has no extents or entries left, along with its xattrs and ACL
  /// references.
  public void delete(Inode inode) {
    ExtendedAttributes.deleteAll(state, inode);
    Acls acls = new Acls(state, inode.namespace());
    acls.release(inode.extras().acl());
    acls.release(inode.extras().defaultAcl());
    state.delete(inode.key());
    state.add(Counter.Kind.INODES_LIVE, inode.namespace(), -1);
    if (inode.isDirectory()) {
      new DeletedDirectories(state, inode.namespace()).prune(inode.id().value());
    }
  }

  /// Queues an unlinked inode and its subtree for purging once they are no longer open. Clears a
  /// directory's parent, so that its descendants no longer resolve to the root.
  public void detach(Inode inode) {
    Inode unlinked = inode.withLinks(0);
    state.put(inode.isDirectory() ? unlinked.withName(0, "") : unlinked);
    long sequence = state.next(Counter.Kind.DETACHED, 0);
    state.put(new DetachedInode(sequence, inode.namespace(), inode.id()));
  }

  /// Restricts the requested mode by the directory's default ACL or, if there is none, by the
  /// umask.
  private AclRules.Inherited initialPermissions(Inode directory, Spec spec) {
    if (directory.extras().defaultAcl() == 0 || spec.type() == FileType.SYMBOLIC_LINK) {
      return new AclRules.Inherited(spec.mode().effective(), List.of());
    }
    List<Acl.Entry> defaults =
        Acls.entries(state, directory.namespace(), directory.extras().defaultAcl());
    return (spec.mode().bits() & 077) != 0
            && ShareCoverage.of(state, directory.namespace(), directory.id()).marks(defaults)
        ? AclRules.inheritedFromShare(defaults, spec.mode().unmasked())
        : AclRules.inherited(defaults, spec.mode().unmasked());
  }

  private InodeExtras extras(Inode directory, Spec spec, List<Acl.Entry> entries) {
    Acls acls = new Acls(state, directory.namespace());
    List<Acl.Entry> defaults =
        spec.type() == FileType.DIRECTORY
            ? Acls.entries(state, directory.namespace(), directory.extras().defaultAcl())
            : List.of();
    return InodeExtras.of(spec.device(), acls.acquire(entries), acls.acquire(defaults));
  }

  /// The caller becomes the owner. In a setgid directory, the group is inherited.
  private static Inode.Ownership ownership(Caller caller, Inode directory, Spec spec, int bits) {
    int mode = bits;
    boolean inherits = (directory.ownership().mode() & Permissions.SETGID) != 0;
    int gid = inherits ? directory.ownership().gid() : caller.gid();
    if (inherits && spec.type() == FileType.DIRECTORY) {
      mode |= Permissions.SETGID;
    } else if (inherits) {
      mode = Permissions.modeForInheritedGroup(caller, mode, gid);
    }
    return new Inode.Ownership(caller.uid(), gid, mode);
  }
}
