package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.inode.ImplicitDirectories;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.PurgeRights;
import io.skerry.metadata.rules.version.DeletedDirectories;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.rules.version.VersionRetention;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Optional;

/// Deletes objects and their versions.
public record ObjectRemoval(Overlay state, Caller caller, long nowNanos) {
  /// Deletes a key. In a versioned directory, a delete marker hides its content instead.
  ///
  /// @return the marker's version; `NONE` if none was created
  public ObjectVersion delete(ObjectPath path) throws RejectedException {
    path.requireRole(NamespaceRole.WRITER);
    if (path.target().isMarker()) {
      deleteDirectory(path);
      return ObjectVersion.NONE;
    }
    Optional<Inode> file = path.object();
    Versioning versioning = path.versioning();
    if (versioning == Versioning.SUSPENDED && !path.isBlocked()) {
      removeNullVersion(path);
    }
    if (file.isPresent()) {
      unlink(path, file.get());
    } else {
      Permissions.require(state, caller, path.parent(), Permissions.WRITE | Permissions.EXECUTE);
    }
    if (versioning == Versioning.NEVER_ENABLED || path.isBlocked()) {
      prune(path);
      return ObjectVersion.NONE;
    }
    int namespace = path.target().namespace();
    Inode directory = new ObjectWriter(state, caller, nowNanos).createParents(path);
    ObjectVersion version = VersionedDirectories.next(state, namespace, versioning);
    state.put(
        new DeleteMarker(
            namespace,
            new VersionName(directory.id(), path.name()),
            version,
            caller.uid(),
            nowNanos));
    return version;
  }

  private void unlink(ObjectPath path, Inode file) throws RejectedException {
    Dentry entry = path.entry().orElseThrow();
    Permissions.requireRemovable(state, caller, path.parent(), file);
    Trash trash = new Trash(state, nowNanos);
    if (VersionedDirectories.keeps(state, file, entry.parent())) {
      // A trash entry would retain the data after the version is deleted.
      new VersionRecorder(state, file.namespace(), nowNanos)
          .beforeRemoval(caller, entry, file, /* trashed= */ false);
      trash.removePermanently(entry, file);
    } else {
      trash.remove(caller, entry, file);
    }
  }

  /// Deletes an empty directory. A marker with entries only stops being an object.
  private void deleteDirectory(ObjectPath path) throws RejectedException {
    Optional<Inode> found = path.inode(FileType.DIRECTORY);
    if (found.isEmpty() || (found.get().children() > 0 && path.object().isEmpty())) {
      return;
    }
    Inode directory = found.get();
    Permissions.requireRemovable(state, caller, path.parent(), directory);
    if (directory.children() == 0) {
      new Trash(state, nowNanos).remove(caller, path.entry().orElseThrow(), directory);
      prune(path);
    } else {
      Inode plain =
          new ObjectWriter(state, caller, nowNanos).setMetadata(directory, ObjectMetadata.NONE);
      state.put(
          plain.withObject(plain.object().withKind(DirectoryKind.IMPLICIT)).withCtime(nowNanos));
    }
  }

  /// Permanently deletes a version or delete marker. If it was the latest, the version before it
  /// becomes the current object.
  ///
  /// @param newKey a file key for that object; empty if the namespace's keys were erased
  public void deleteVersion(
      ObjectPath path, KeyHistory history, KeyHistory.Entry entry, Optional<WrappedKey> newKey)
      throws RejectedException {
    path.requireRole(NamespaceRole.WRITER);
    boolean latest = history.latest().filter(entry::equals).isPresent();
    Optional<KeyHistory.Noncurrent> previous = latest ? previous(history, entry) : Optional.empty();
    if (entry instanceof KeyHistory.Current) {
      for (KeyHistory.Entry copy : history.past(entry.version().sequence(), 1)) {
        if (history.isCurrent(copy)) {
          remove(path, copy);
        }
      }
    }
    remove(path, entry);
    if (previous.isPresent()) {
      restore(ObjectPath.resolve(state, caller, path.target()), previous.get(), newKey);
    } else {
      prune(path);
    }
  }

  /// Returns the entry that follows the latest one, unless it is a delete marker.
  private static Optional<KeyHistory.Noncurrent> previous(
      KeyHistory history, KeyHistory.Entry latest) {
    return history.past(Long.MAX_VALUE, 2).stream()
        .filter(it -> !it.equals(latest) && !history.isCurrent(it))
        .findFirst()
        .filter(KeyHistory.Noncurrent.class::isInstance)
        .map(KeyHistory.Noncurrent.class::cast);
  }

  /// Deletes the noncurrent null version that a write under suspended versioning supersedes, if the
  /// caller may.
  void removeNullVersion(ObjectPath path) throws RejectedException {
    KeyHistory all = path.history();
    Optional<KeyHistory.Entry> found =
        new KeyHistory(state, all.namespace(), all.names(), Optional.empty())
            .find(ObjectVersion.NULL_ID);
    try {
      if (found.isPresent()) {
        remove(path, found.get());
      }
    } catch (RejectedException e) {
      // It stays listed beside the new null version.
    }
  }

  /// Changes nothing if it fails.
  private void remove(ObjectPath path, KeyHistory.Entry entry) throws RejectedException {
    int namespace = path.target().namespace();
    VersionRetention retention = new VersionRetention(state, namespace);
    switch (entry) {
      case KeyHistory.Current(Inode file) -> {
        new PurgeRights(state, caller, namespace).require(path.parent().id(), file);
        Permissions.requireRemovable(state, caller, path.parent(), file);
        new Trash(state, nowNanos).removePermanently(path.entry().orElseThrow(), file);
      }
      case KeyHistory.Noncurrent(FileVersion row, VersionName name) -> {
        require(retention.canRemove(caller, row, name));
        retention.delete(List.of(row.generation()));
      }
      case KeyHistory.Marker(DeleteMarker row, boolean stored) -> {
        if (stored) {
          require(retention.canRemove(caller, row));
          state.delete(row.key());
          new DeletedDirectories(state, namespace).prune(row.name().directory().value());
        }
      }
    }
  }

  private static void require(boolean removable) throws RejectedException {
    if (!removable) {
      throw PurgeRights.denial();
    }
  }

  /// Turns a version into the current object, with the permissions that its file had last.
  private void restore(ObjectPath path, KeyHistory.Noncurrent version, Optional<WrappedKey> newKey)
      throws RejectedException {
    path.requireCreatable();
    int namespace = path.target().namespace();
    StateReader history = HistoryView.of(state);
    Inode source =
        history.requireAccessible(
            namespace, new InodeId(version.row().generation()).inView(InodeId.FILE_VERSION_VIEW));
    Permissions.require(state, caller, source, Permissions.READ);
    Inode last =
        new HistoryPermissions(state, caller)
            .present(namespace, version.row().inode())
            .orElseThrow();
    Inode created =
        new Inodes(state, nowNanos)
            .createUnlinked(
                caller,
                path.parent(),
                FileKeys.add(
                    state,
                    namespace,
                    newKey.orElseThrow(() -> new RejectedException(ErrorCode.KEY_DESTROYED))));
    var _ = new FileContent(state, source, nowNanos).cloneInto(created);
    Inode file = new ObjectWriter(state, caller, nowNanos).link(path, created);
    for (ExtendedAttribute row : history.scanAll(ExtendedAttribute.of(namespace, source.id()))) {
      file =
          ExtendedAttributes.put(
              state, file, new ExtendedAttribute(namespace, file.id(), row.name(), row.value()));
    }
    Acls acls = new Acls(state, namespace);
    long acl = acls.acquire(Acls.entries(state.forHistory(), namespace, last.extras().acl()));
    acls.release(file.extras().acl());
    ObjectAttributes object = source.object();
    String etag = ObjectStatus.etag(source.withId(version.row().inode()));
    // Unlike NONE, a null version is not given a new sequence number.
    ObjectVersion id =
        object.version().equals(ObjectVersion.NONE) ? new ObjectVersion(0, true) : object.version();
    state.put(
        file.withExtras(file.extras().withAcl(acl))
            .withOwnership(Permissions.afterWrite(caller, last.ownership()))
            .withContent(
                state.versionFloor(last), source.size(), source.times().mtimeNanos(), nowNanos)
            .withObject(
                ObjectAttributes.ofContent(etag, object.checksum(), object.parts())
                    .withVersion(id)));
    new VersionRetention(state, namespace).delete(List.of(version.row().generation()));
  }

  private void prune(ObjectPath path) throws RejectedException {
    new ImplicitDirectories(state, caller, nowNanos).prune(path.directories());
  }
}
