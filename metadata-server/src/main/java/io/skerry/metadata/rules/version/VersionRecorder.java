package io.skerry.metadata.rules.version;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.VersionPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Creates the file versions of one command. History belongs to a name, so it spans the inodes that
/// saving by rename creates. A rename shares it between both names, because the server cannot tell
/// whether the old name is about to be created again.
public final class VersionRecorder {
  /// Number of entries of a deleted tree that the deleting command itself examines.
  private static final int IMMEDIATE_ENTRIES = 500;

  /// A version keeps its first name and its latest ones.
  private static final int MAX_NAMES = 4;

  /// A command stops keeping the files of a tree after this many lookups. Each version reads all
  /// its ancestors, of which there may be thousands.
  private static final int MAX_LOOKUPS = 200_000;

  private final Overlay state;
  private final int namespace;
  private final long nowNanos;
  private final VersionPolicy policy;
  private final HistoryPermissions paths;
  private final long initialLookups;
  private final VersionRetention retention;
  private final DeletedDirectories directories;

  public VersionRecorder(Overlay state, int namespace, long nowNanos) {
    this.state = state;
    this.namespace = namespace;
    this.nowNanos = nowNanos;
    this.policy = VersionRetention.policy(state, namespace);
    this.paths = new HistoryPermissions(state, Caller.SERVICE);
    this.initialLookups = lookups();
    this.retention = new VersionRetention(state, namespace);
    this.directories = new DeletedDirectories(state, namespace);
  }

  /// Returns whether any write in a namespace can create a version.
  public static boolean isActive(StateReader state, int namespace) {
    return VersionRetention.policy(state, namespace).isEnabled()
        || VersionedDirectories.exist(state, namespace);
  }

  /// Preserves a file or tree that a user is about to delete or replace.
  public void beforeRemoval(Caller caller, Dentry entry, Inode child, boolean trashed) {
    if (!isActive(state, namespace)) {
      return;
    }
    if (child.isDirectory()) {
      boolean complete = child.children() == 0 || keepTree(child);
      // The trash expires, so it cannot stand in for the versions of a versioned directory.
      directories.record(entry, child, !complete && (!trashed || directories.isVersioned(child)));
      return;
    }
    VersionName name = VersionName.of(entry);
    if (child.links() > 1 && name.equals(VersionName.of(child))) {
      for (LinkName next : state.scan(LinkName.of(namespace, child.id()), 1)) {
        // The history continues under the next primary link.
        share(caller, child, name, new VersionName(next.parent(), next.name()));
      }
    }
    keepRemoved(child, name);
  }

  /// Deletes the history of a file or tree that a user is about to delete permanently.
  public void beforePermanentRemoval(Caller caller, FileTarget target, Dentry entry, Inode child)
      throws RejectedException {
    if (hasVersions()) {
      FileTarget unfollowed = new FileTarget(namespace, target.base(), target.names());
      PathHistory path = PathHistory.resolve(state, caller, unfollowed);
      if (retention.purge(caller, path).removed() >= VersionRetention.MAX_REMOVED) {
        throw RejectedException.invalid(
            "Too many versions to delete at once; run skerry version purge first");
      }
      if (child.isDirectory()) {
        directories.discard(child);
      }
    }
  }

  /// Extends the deletion of a tree to an entry that the background purge is about to remove.
  public void beforePurge(Dentry entry, Inode child) {
    if (!policy.isEnabled() && !hasVersions()) {
      return;
    }
    Optional<DeletedDirectory> parent =
        state
            .get(DeletedDirectory.key(namespace, entry.parent()))
            .filter(it -> it.last().parent() != DeletedDirectory.DISCARDED);
    boolean pending = parent.filter(DeletedDirectory::versionsPending).isPresent();
    if (child.isDirectory() && parent.isPresent()) {
      directories.record(entry, child, pending);
    } else if (child.isDirectory()) {
      directories.discard(child);
    } else if (pending) {
      keepRemoved(child, VersionName.of(entry));
    }
  }

  /// Returns whether the command should leave the remaining files of a tree to a later one.
  public boolean isExhausted() {
    return lookups() - initialLookups > MAX_LOOKUPS;
  }

  private long lookups() {
    return state.forHistory() instanceof Overlay batch ? batch.lookups() : 0;
  }

  private boolean hasVersions() {
    return state.counter(Counter.Kind.FILE_VERSIONS, namespace) > 0
        || VersionedDirectories.exist(state, namespace);
  }

  /// Lets the history of a file follow it to its new name.
  public void afterRename(Caller caller, Inode file, VersionName from, VersionName to) {
    if (isPermanent(file, from)) {
      // The history stays with the key. A draft lives on under its final name.
      if (!EditorNames.isTemporary(from.name()) || !file.object().etag().isEmpty()) {
        keepPermanently(file, from);
      }
      return;
    }
    if (!policy.isEnabled() || file.type() != FileType.REGULAR) {
      return;
    }
    if (EditorNames.isBackupOf(to.name(), from.name())
        || (hasHistory(from)
            && !(EditorNames.isDraftOf(from.name(), to.name()) && hasHistory(to)))) {
      boolean _ = create(file, from);
      share(caller, file, from, to);
      retention.trim(from);
    }
  }

  private boolean hasHistory(VersionName name) {
    return hasVersions() && !state.scan(name.versions(namespace), 1).isEmpty();
  }

  private void share(Caller caller, Inode file, VersionName from, VersionName to) {
    if (!EditorNames.isTemporary(to.name())) {
      for (FileVersion version : retention.movable(caller, file, from, to)) {
        retention.setNames(version, withName(version.names(), to));
      }
      retention.trim(to);
    }
  }

  /// Keeps the files of a tree, breadth first, and returns whether it reached all of them.
  private boolean keepTree(Inode root) {
    Deque<Inode> pending = new ArrayDeque<>(List.of(root));
    long budget = IMMEDIATE_ENTRIES;
    while (!pending.isEmpty() && budget >= 0) {
      Inode directory = pending.remove();
      int limit = (int) Math.min(budget, directory.children());
      budget -= directory.children();
      for (Dentry entry : state.scan(Dentry.of(namespace, directory.id()), Math.max(1, limit))) {
        Inode child = state.get(entry.childKey()).orElseThrow();
        if (isExhausted()) {
          return false;
        } else if (child.isDirectory()) {
          pending.add(child);
        } else {
          keepRemoved(child, VersionName.of(entry));
        }
      }
    }
    return budget >= 0;
  }

  /// Adds the content that a file had before this command to the history of a name.
  public void keep(Inode file, VersionName name) {
    // Most writers create or truncate a file first, which is not a write of its own.
    if (file.size() > 0 || !file.object().etag().isEmpty()) {
      keepRemoved(file, name);
    }
  }

  /// Like [#keep], for content that disappears as a whole. A versioned directory keeps it even if
  /// it is empty.
  public void keepRemoved(Inode file, VersionName name) {
    if (isPermanent(file, name)) {
      keepPermanently(file, name);
    } else if (create(file, name)) {
      retention.trim(name, LastWrite.of(file).uid());
    }
  }

  private boolean isPermanent(Inode file, VersionName name) {
    return file.type() == FileType.REGULAR
        && VersionedDirectories.keeps(state, file, name.directory());
  }

  private void keepPermanently(Inode file, VersionName name) {
    Optional<ObjectVersion> version = Optional.of(file.object().version());
    boolean exists =
        VersionRetention.versionOf(state, file)
            .filter(it -> it.object().equals(version) && it.names().contains(name))
            .isPresent();
    if (!exists && paths.canSearch(namespace, name.directory())) {
      RestorePoints.createVersion(state, file, List.of(name), nowNanos, version);
    }
  }

  private boolean create(Inode file, VersionName name) {
    if (!policy.isEnabled()
        || file.type() != FileType.REGULAR
        || file.size() == 0
        || EditorNames.isTemporary(name.name())) {
      return false;
    }
    if (!paths.canSearch(namespace, name.directory())) {
      return false; // an open file in a permanently deleted tree
    }
    // A version of the same content is replaced, so that its age and permissions are current.
    Optional<FileVersion> same =
        VersionRetention.versionOf(state, file).filter(it -> !it.isPermanent());
    same.ifPresent(it -> retention.setNames(it, List.of()));
    List<VersionName> names = withName(same.map(FileVersion::names).orElse(List.of()), name);
    RestorePoints.createVersion(state, file, names, nowNanos, Optional.empty());
    return true;
  }

  private static List<VersionName> withName(List<VersionName> names, VersionName added) {
    List<VersionName> result = new ArrayList<>(names);
    result.remove(added);
    result.add(added);
    if (result.size() > MAX_NAMES) {
      result.remove(1);
    }
    return result;
  }
}
