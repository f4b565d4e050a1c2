package io.skerry.metadata.rules.version;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Maintains [DeletedDirectory] rows, so that paths into deleted trees still lead to versions.
public record DeletedDirectories(Overlay state, int namespace) {
  /// Maximum number of deleted directories with the same path and owner whose versions are kept,
  /// outside versioned directories.
  static final int MAX_PER_NAME = 16;

  /// Records a directory that is about to lose its name, if there can be versions below it.
  void record(Dentry entry, Inode directory, boolean versionsPending) {
    if (directory.children() > 0 || hasHistory(directory.id())) {
      state.scanAll(DeletedDentry.of(namespace, entry.parent().value(), entry.name())).stream()
          .filter(_ -> !isVersioned(directory))
          .filter(it -> owner(it) == directory.ownership().uid())
          .skip(MAX_PER_NAME - 1)
          .forEach(this::discard);
      insert(new DeletedDirectory(directory, versionsPending));
    }
  }

  /// Queues the versions in a directory that is about to lose its name for deletion.
  void discard(Inode directory) {
    if (hasHistory(directory.id())) {
      insert(new DeletedDirectory(directory, false).discarded());
    }
  }

  /// Queues the versions below a deleted directory for deletion.
  void discard(DeletedDentry entry) {
    DeletedDirectory row = state.get(entry.childKey()).orElseThrow();
    delete(row);
    insert(row.discarded());
  }

  /// Removes the row of a directory, if it has one.
  public void remove(InodeId id) {
    Optional<DeletedDirectory> row = state.get(DeletedDirectory.key(namespace, id));
    if (row.isPresent()) {
      delete(row.get());
      prune(row.get().last().parent());
    }
  }

  /// Removes the rows of a directory and its ancestors that no longer lead to any version.
  public void prune(long directory) {
    for (long next = directory; next != DeletedDirectory.DISCARDED; ) {
      InodeId id = new InodeId(next);
      Optional<DeletedDirectory> row = state.get(DeletedDirectory.key(namespace, id));
      if (row.isEmpty() || state.get(Inode.key(namespace, id)).isPresent() || hasHistory(id)) {
        return;
      }
      delete(row.get());
      next = row.get().last().parent();
    }
  }

  boolean isVersioned(Inode directory) {
    return VersionedDirectories.of(state, namespace, directory.id())
        != ObjectAttributes.Versioning.NEVER_ENABLED;
  }

  private int owner(DeletedDentry entry) {
    return state.get(entry.childKey()).orElseThrow().last().ownership().uid();
  }

  private boolean hasHistory(InodeId id) {
    return !state.scan(RestorePointIndex.versions(namespace, id), 1).isEmpty()
        || !state.scan(DeletedDentry.of(namespace, id.value()), 1).isEmpty()
        || (VersionedDirectories.exist(state, namespace)
            && !state.scan(DeleteMarker.of(namespace, id), 1).isEmpty());
  }

  private void insert(DeletedDirectory row) {
    state.put(row);
    state.put(row.dentry());
    new Acls(state, namespace).retain(row.last().extras().acl());
  }

  private void delete(DeletedDirectory row) {
    state.delete(row.key());
    state.delete(row.dentry().key());
    new Acls(state, namespace).release(row.last().extras().acl());
  }
}
