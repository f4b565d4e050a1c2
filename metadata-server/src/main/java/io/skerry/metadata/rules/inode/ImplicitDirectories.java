package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;

/// Creates the directories that an S3 key implies, and deletes them with their last entry.
public record ImplicitDirectories(Overlay state, Caller caller, long nowNanos) {
  private static final int GROUP_WRITE = 020;

  /// Returns the mode for a new entry. S3 requests have no umask, so the directory decides: one
  /// that is set up for a group lets the group write. A default ACL takes precedence, as always.
  public static Mode mode(Inode directory, int bits) {
    int shared = Permissions.SETGID | GROUP_WRITE;
    boolean forGroup = (directory.ownership().mode() & (shared | Permissions.STICKY)) == shared;
    return new Mode(bits, forGroup ? 002 : 022);
  }

  /// Returns whether a directory can be deleted and created again without losing anything.
  static boolean isDisposable(Inode directory, Inode parent) {
    int restricted = mode(parent, 0777).effective() & ~directory.ownership().mode();
    return directory.object().equals(ObjectAttributes.NONE.withKind(DirectoryKind.IMPLICIT))
        && directory.extras().attributeBytes() == 0
        && !directory.sharing().isPublished()
        && directory.extras().quota() == parent.extras().quota()
        && directory.extras().defaultAcl() == parent.extras().defaultAcl()
        && (parent.extras().defaultAcl() == 0
            ? restricted == 0 && directory.extras().acl() == 0
            : (parent.ownership().mode() & ~directory.ownership().mode() & 070) == 0);
  }

  /// Returns the directory at a relative path, creating what is missing. Checks permissions.
  public Inode create(Inode start, List<Name> names) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    Inode directory = start;
    for (Name name : names) {
      PathWalk.Slot slot = walk.resolveSlot(directory, name);
      if (slot.entry().isPresent()) {
        directory = FileTypeChecks.requireDirectory(walk.inode(slot.requireEntry()));
      } else {
        Inodes.Spec spec = Inodes.Spec.plain(FileType.DIRECTORY, mode(directory, 0777));
        Inode created = new Inodes(state, nowNanos).create(caller, slot, spec);
        directory =
            created
                .withExtras(created.extras().withQuota(directory.extras().quota()))
                .withObject(ObjectAttributes.NONE.withKind(DirectoryKind.IMPLICIT));
        state.put(directory);
      }
    }
    return directory;
  }

  /// Deletes the empty implicit directories at the end of a path, as far as the caller may.
  ///
  /// @param path directories, each followed by one of its children; the first is never deleted
  public void prune(List<Inode> path) throws RejectedException {
    for (int i = path.size() - 1; i > 0; i--) {
      Inode directory = state.get(path.get(i).key()).orElseThrow();
      Inode parent = state.get(path.get(i - 1).key()).orElseThrow();
      if (directory.children() > 0
          || !isDisposable(directory, parent)
          || hasObjectVersions(directory)
          || !new PathWalk(state, caller).hasRole(parent, NamespaceRole.WRITER)
          || !Permissions.isRemovable(state, caller, parent, directory)) {
        return;
      }
      Dentry entry =
          state.get(VersionName.of(directory).dentryKey(directory.namespace())).orElseThrow();
      new Trash(state, nowNanos).remove(caller, entry, directory);
    }
  }

  /// Such a directory stays, so that a key that is deleted often keeps a single history.
  private boolean hasObjectVersions(Inode directory) {
    int namespace = directory.namespace();
    return VersionedDirectories.exist(state, namespace)
        && !(state.scan(RestorePointIndex.objectVersions(namespace, directory.id()), 1).isEmpty()
            && state.scan(DeleteMarker.of(namespace, directory.id()), 1).isEmpty());
  }
}
