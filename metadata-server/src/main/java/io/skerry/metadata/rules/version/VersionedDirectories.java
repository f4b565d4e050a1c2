package io.skerry.metadata.rules.version;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Rules for directories with S3 versioning, below which every write is kept until a user deletes
/// it, regardless of the namespace's retention policy (ADR 0050).
public final class VersionedDirectories {
  private VersionedDirectories() {}

  /// Returns whether a namespace has had a versioned directory.
  public static boolean exist(StateReader state, int namespace) {
    return state.counter(Counter.Kind.OBJECT_VERSION, namespace) > 0;
  }

  /// Returns the setting that applies to the entries of a live or deleted directory.
  public static Versioning of(StateReader state, int namespace, InodeId directory) {
    Versioning found = Versioning.NEVER_ENABLED;
    long next = directory.isLive() && exist(state, namespace) ? directory.value() : 0;
    for (int depth = 0; next != 0 && depth < PathWalk.MAX_DEPTH; depth++) {
      InodeId id = new InodeId(next);
      Optional<Inode> current =
          state
              .get(Inode.key(namespace, id))
              .filter(it -> it.links() > 0)
              .or(() -> state.get(DeletedDirectory.key(namespace, id)).map(DeletedDirectory::last));
      Versioning own = current.map(it -> it.object().versioning()).orElse(found);
      found = own.compareTo(found) > 0 ? own : found;
      boolean last = found == Versioning.ENABLED || id.equals(InodeId.ROOT);
      next = last ? 0 : current.map(Inode::parent).orElse(0L);
    }
    return found;
  }

  /// Returns whether content that is replaced or deleted in a directory must be kept. A mirror
  /// replica keeps nothing, because it would never learn that a user has deleted the version.
  public static boolean keeps(StateReader state, Inode file, InodeId directory) {
    if (Namespaces.isReplica(state, file.namespace())) {
      return false;
    }
    return switch (of(state, file.namespace(), directory)) {
      case NEVER_ENABLED -> false;
      case SUSPENDED -> !file.object().version().id().equals(ObjectVersion.NULL_ID);
      case ENABLED -> true;
    };
  }

  /// Allocates the version for new content or a delete marker.
  public static ObjectVersion next(Overlay state, int namespace, Versioning versioning) {
    return versioning == Versioning.NEVER_ENABLED
        ? ObjectVersion.NONE
        : new ObjectVersion(
            state.next(Counter.Kind.OBJECT_VERSION, namespace), versioning == Versioning.SUSPENDED);
  }

  /// Gives a version to each file that a command wrote in, or moved into, a versioned directory.
  ///
  /// @param overlay the command's changes, with current back references
  public static void assignVersions(Overlay overlay) {
    for (Optional<Row> row : List.copyOf(overlay.changed(Table.INODE).values())) {
      if (row.orElse(null) instanceof Inode file
          && file.type() == FileType.REGULAR
          && file.links() > 0
          && exist(overlay, file.namespace())
          && needsVersion(overlay, file)) {
        Versioning versioning = of(overlay, file.namespace(), new InodeId(file.parent()));
        if (versioning != Versioning.NEVER_ENABLED) {
          ObjectVersion version = next(overlay, file.namespace(), versioning);
          overlay.put(file.withObject(file.object().withVersion(version)));
        }
      }
    }
  }

  private static boolean needsVersion(Overlay overlay, Inode file) {
    Optional<Inode> previous = overlay.isNew(file) ? Optional.empty() : overlay.before(file.key());
    ObjectVersion version = file.object().version();
    if (previous.filter(it -> it.version() == file.version()).isEmpty()) {
      return version.equals(ObjectVersion.NONE);
    }
    Inode old = previous.orElseThrow();
    boolean moved =
        old.parent() != file.parent() || !old.extras().name().equals(file.extras().name());
    return moved && version.equals(old.object().version());
  }

  /// Refuses new content in a versioned directory while the namespace's history exceeds its limit
  /// and no version can be evicted.
  ///
  /// @param overlay the command's changes
  public static void requireHistorySpace(Overlay overlay) throws RejectedException {
    for (Optional<Row> row : overlay.changed(Table.DENTRY).values()) {
      if (row.orElse(null) instanceof Dentry entry && entry.type() == FileType.REGULAR) {
        requireHistorySpace(overlay, entry.namespace(), entry.parent());
      }
    }
    for (Optional<Row> row : overlay.changed(Table.INODE).values()) {
      if (row.orElse(null) instanceof Inode file
          && file.type() == FileType.REGULAR
          && file.parent() != 0
          && exist(overlay, file.namespace())
          && overlay.before(file.key()).filter(it -> it.version() != file.version()).isPresent()) {
        requireHistorySpace(overlay, file.namespace(), new InodeId(file.parent()));
      }
    }
  }

  private static void requireHistorySpace(Overlay state, int namespace, InodeId directory)
      throws RejectedException {
    if (!exist(state, namespace) || Namespaces.isReplica(state, namespace)) {
      return;
    }
    Namespace settings = state.require(Namespace.key(namespace), ErrorCode.STALE);
    if (settings
            .history()
            .isExceededBy(
                state.counter(Counter.Kind.HISTORY_BYTES, namespace),
                state.counter(Counter.Kind.HISTORY_ROWS, namespace))
        && of(state, namespace, directory) == Versioning.ENABLED
        && state.scan(RestorePointIndex.versions(namespace), 1).isEmpty()) {
      throw new RejectedException(
          ErrorCode.NO_SPACE,
          "The directory keeps every version, and the history of /"
              + settings.name()
              + " has reached its limit; delete versions or snapshots, or raise the limit");
    }
  }
}
