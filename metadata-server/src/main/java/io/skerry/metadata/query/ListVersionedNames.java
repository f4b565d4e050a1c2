package io.skerry.metadata.query;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.version.PathHistory;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists one page of the names in an existing or deleted directory that lead to versions: files
/// with a version that the caller may read, and deleted directories that the caller may list.
///
/// @param after the [Page#next] of the previous page
/// @param budget the page ends with the name at which this many names and versions were examined
public record ListVersionedNames(
    Caller caller, FileTarget target, Optional<Name> after, int budget) {
  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

  /// A file or a deleted directory. A name that has been both has two entries.
  ///
  /// @param changedNanos when the newest version was created, or the directory last changed
  public record Entry(Name name, boolean directory, boolean deleted, long changedNanos) {}

  /// Entries in name order. A page can be empty without being the last.
  public record Page(List<Entry> entries, Optional<Name> next) {}

  public Page execute(StateReader state) throws RejectedException {
    HistoryPermissions permissions = new HistoryPermissions(state, caller);
    Optional<Inode> current = current(state);
    List<Inode> directories =
        Stream.concat(
                current.map(Inode::id).stream(),
                PathHistory.directories(state, caller, target).stream())
            .distinct()
            .flatMap(it -> listable(permissions, it).stream())
            .toList();
    if (directories.isEmpty()) {
      throw Denials.of(state, caller, FileTypeChecks.requireDirectory(live(state)), LIST);
    }
    List<Entry> entries = new ArrayList<>();
    Optional<Name> position = after;
    for (int examined = 0; examined < budget; examined += directories.size()) {
      position = next(state, directories, current, position);
      if (position.isEmpty()) {
        break;
      }
      Name name = position.get();
      List<VersionName> names =
          directories.stream().map(it -> new VersionName(it.id(), name)).toList();
      List<FileVersion> versions =
          names.stream()
              .flatMap(it -> RestorePointLookup.versions(state, target.namespace(), it))
              .sorted(Comparator.comparingLong(FileVersion::generation).reversed())
              .toList();
      examined += versions.size();
      Optional<FileType> type =
          current
              .filter(directories::contains)
              .flatMap(it -> state.get(Dentry.key(it.namespace(), it.id(), name)))
              .map(Dentry::type);
      boolean deleted = !type.equals(Optional.of(FileType.REGULAR));
      versions.stream()
          .filter(it -> ListVersions.readable(state, permissions, it).isPresent())
          .findFirst()
          .ifPresent(it -> entries.add(new Entry(name, false, deleted, it.createdNanos())));
      directories.stream()
          .flatMap(it -> deletedChildren(state, it, name, current))
          .flatMap(it -> listable(permissions, it).stream())
          .mapToLong(it -> it.times().ctimeNanos())
          .max()
          .ifPresent(it -> entries.add(new Entry(name, true, true, it)));
    }
    return new Page(entries, position);
  }

  private Optional<Inode> current(StateReader state) throws RejectedException {
    Inode found;
    try {
      found = live(state);
    } catch (RejectedException e) {
      return Optional.empty(); // reported unless a deleted directory had this path
    }
    if (!found.id().isLive()) {
      throw RejectedException.invalid("A path in a snapshot has no versions; use the live path");
    }
    return Optional.of(found).filter(Inode::isDirectory);
  }

  private Inode live(StateReader state) throws RejectedException {
    Inode found = new PathWalk(state, caller).lookUp(target);
    Permissions.requireLive(found.id());
    return found;
  }

  private Optional<Inode> listable(HistoryPermissions permissions, InodeId id) {
    return permissions
        .present(target.namespace(), id)
        .filter(it -> it.isDirectory() && permissions.isAllowedNow(it.namespace(), id, LIST));
  }

  /// A deleted directory keeps its entries while it is in the trash or waiting to be purged.
  private static Stream<InodeId> deletedChildren(
      StateReader state, Inode parent, Name name, Optional<Inode> current) {
    var deleted = DeletedDentry.of(parent.namespace(), parent.id().value(), name);
    Optional<Dentry> kept =
        state
            .get(Dentry.key(parent.namespace(), parent.id(), name))
            .filter(_ -> isDeleted(parent, current));
    return Stream.concat(
        state.scanAll(deleted).stream().map(DeletedDentry::child),
        kept.map(Dentry::child).stream());
  }

  private static boolean isDeleted(Inode directory, Optional<Inode> current) {
    return current.filter(it -> it.id().equals(directory.id())).isEmpty();
  }

  private Optional<Name> next(
      StateReader state,
      List<Inode> directories,
      Optional<Inode> current,
      Optional<Name> position) {
    int namespace = target.namespace();
    List<Name> names = new ArrayList<>();
    for (Inode directory : directories) {
      first(state, RestorePointIndex.versions(namespace, directory.id()), position)
          .forEach(it -> names.add(it.toVersionName().name()));
      first(state, DeletedDentry.of(namespace, directory.id().value()), position)
          .forEach(it -> names.add(it.name()));
      if (isDeleted(directory, current)) {
        first(state, Dentry.of(namespace, directory.id()), position)
            .forEach(it -> names.add(it.name()));
      }
    }
    return names.stream().min(Comparator.naturalOrder());
  }

  private static <R extends Row> List<R> first(
      StateReader state, RowRange<R> range, Optional<Name> position) {
    return state.scan(position.map(range::afterName).orElse(range), 1);
  }
}
