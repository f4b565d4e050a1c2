package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A key, resolved as far as it exists. Serves one request. Not thread-safe.
public final class ObjectPath {
  private final StateReader state;
  private final Caller caller;
  private final PathWalk walk;
  private final ObjectTarget target;
  private final List<Name> names;

  /// The bucket and the existing directories on the way to the last name.
  private final List<Inode> directories = new ArrayList<>();

  /// The entry of the first name that is not among `directories`.
  private final Optional<Dentry> entry;

  private ObjectPath(StateReader state, Caller caller, ObjectTarget target, PathWalk walk)
      throws RejectedException {
    this.state = state;
    this.caller = caller;
    this.walk = walk;
    this.target = target;
    directories.add(bucket(walk, target.bucket()));
    this.names = target.names();
    Optional<Dentry> next = walk.entry(parent(), names.getFirst());
    while (directories.size() < names.size()
        && next.filter(ObjectPath::isSubdirectory).isPresent()) {
      directories.add(walk.inode(next.get()));
      next = walk.entry(parent(), names.get(directories.size() - 1));
    }
    this.entry = next;
  }

  /// Resolves a key that is about to be created, and fails if no file can have it.
  public static ObjectPath resolve(StateReader state, Caller caller, ObjectTarget target)
      throws RejectedException {
    return new ObjectPath(state, caller, target, new PathWalk(state, caller));
  }

  /// Like [#resolve], but returns empty if no file can have the key.
  public static Optional<ObjectPath> find(StateReader state, Caller caller, ObjectTarget target)
      throws RejectedException {
    try {
      var _ = target.names();
    } catch (RejectedException e) {
      var _ = bucket(new PathWalk(state, caller), target.bucket());
      return Optional.empty();
    }
    return Optional.of(resolve(state, caller, target));
  }

  /// Returns a bucket's directory, or fails with STALE if it does not exist.
  public static Inode bucket(PathWalk walk, FileTarget bucket) throws RejectedException {
    try {
      return FileTypeChecks.requireDirectory(walk.lookUp(bucket, NamespaceRole.NONE));
    } catch (RejectedException e) {
      boolean missing = e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.NOT_A_DIRECTORY;
      throw missing
          ? new RejectedException(ErrorCode.STALE, "the bucket's directory does not exist")
          : e;
    }
  }

  /// Returns false for the entries that lead into or through `.snapshots`.
  static boolean staysInView(Dentry entry) {
    return entry.child().view() == entry.parent().view();
  }

  static boolean isSubdirectory(Dentry entry) {
    return entry.type() == FileType.DIRECTORY && staysInView(entry);
  }

  public ObjectTarget target() {
    return target;
  }

  public Inode bucket() {
    return directories.getFirst();
  }

  /// Returns the deepest existing directory above the object.
  public Inode parent() {
    return directories.getLast();
  }

  /// Returns the directory that determines the quota and scope of the key's unpublished data. It is
  /// the outermost that is equivalent, because the inner ones may be pruned meanwhile.
  public Inode stagingDirectory() throws RejectedException {
    for (Inode directory : directories) {
      if (directory.extras().quota() == parent().extras().quota()
          && walk.hasRole(directory, NamespaceRole.WRITER)) {
        return directory;
      }
    }
    return parent();
  }

  public List<Inode> directories() {
    return List.copyOf(directories);
  }

  public Name name() {
    return names.getLast();
  }

  /// Returns the names of the directories that do not exist below [#parent].
  List<Name> missingNames() {
    return names.subList(directories.size() - 1, names.size() - 1);
  }

  /// Returns the entry of the last name, whatever its type.
  public Optional<Dentry> entry() {
    return entry.filter(it -> missingNames().isEmpty() && staysInView(it));
  }

  /// Returns the inode of the last name if it has this type.
  public Optional<Inode> inode(FileType type) {
    return entry().filter(it -> it.type() == type).map(walk::inode);
  }

  /// Returns the regular file or marker directory that is the current object.
  public Optional<Inode> object() {
    return target.isMarker()
        ? inode(FileType.DIRECTORY).filter(it -> it.object().kind() == DirectoryKind.MARKER)
        : inode(FileType.REGULAR);
  }

  /// Returns whether something other than a directory is where the key needs one.
  public boolean isBlocked() {
    return entry.isPresent() && entry().isEmpty();
  }

  public Versioning versioning() {
    return VersionedDirectories.of(state, target.namespace(), parent().id());
  }

  public void requireRole(NamespaceRole needed) throws RejectedException {
    if (needed.includes(NamespaceRole.WRITER)) {
      Permissions.requireLive(parent().id());
    }
    walk.requireRole(parent(), needed);
  }

  /// Like [#requireRole], for access to the key's content. A share of its file alone suffices.
  public void requireContentRole(NamespaceRole needed) throws RejectedException {
    Optional<Inode> file = inode(FileType.REGULAR).filter(it -> it.id().isLive());
    if (file.isEmpty() || !walk.hasRole(parent(), file.get(), needed)) {
      requireRole(needed);
    }
  }

  /// Checks that the caller may create the key's file, or overwrite the existing one.
  public void requireWritable() throws RejectedException {
    requireContentRole(NamespaceRole.WRITER);
    if (target.isMarker()) {
      throw RejectedException.invalid("A key that ends in / is a directory and can have no data");
    }
    Optional<Inode> file = object();
    if (file.isPresent()) {
      Permissions.require(state, caller, file.get(), Permissions.WRITE);
    } else {
      requireCreatable();
    }
  }

  /// Checks that the caller may add the key, and that nothing is in its way but an empty implicit
  /// directory, which is invisible.
  public void requireCreatable() throws RejectedException {
    requireRole(NamespaceRole.WRITER);
    Permissions.require(state, caller, parent(), Permissions.WRITE | Permissions.EXECUTE);
    Optional<Inode> directory = inode(FileType.DIRECTORY);
    if (directory.isPresent()) {
      if (directory.get().children() > 0
          || directory.get().object().kind() != DirectoryKind.IMPLICIT) {
        throw new RejectedException(
            ErrorCode.IS_A_DIRECTORY, "A directory has the same path as the key");
      }
      Permissions.requireRemovable(state, caller, parent(), directory.get());
    } else if (entry.isPresent()) {
      throw new RejectedException(
          ErrorCode.NOT_A_DIRECTORY,
          "The name \"%s\" in the key is taken by a file, a symbolic link or .snapshots"
              .formatted(entry.get().name()));
    }
  }

  /// Returns the versions of the key, including those in deleted directories with the same path.
  public KeyHistory history() throws RejectedException {
    Optional<KeyDirectory> directory =
        Optional.of(KeyDirectory.of(state, caller, bucket(), /* history= */ true));
    for (int i = 0; i < names.size() - 1 && directory.isPresent(); i++) {
      directory = directory.get().lookUp(names.get(i));
    }
    List<InodeId> ids =
        target.isMarker() ? List.of() : directory.map(KeyDirectory::ids).orElse(List.of());
    return new KeyHistory(
        state,
        target.namespace(),
        ids.stream().map(it -> new VersionName(it, name())).toList(),
        object());
  }
}
