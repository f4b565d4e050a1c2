package io.skerry.metadata.rules.version;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.PurgeRights;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.VersionPolicy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Removes file versions from the history of names. A version is deleted with its last name. The
/// policy's count applies to each author, so that no user's saves displace those of another.
public final class VersionRetention {
  /// The versions that one command moves to a name. It covers a full history by one author and the
  /// version of the current content, which the policy does not count.
  private static final int MAX_SHARED = VersionPolicy.MAX_COUNT + 1;

  /// The versions that one trim or purge removes.
  static final int MAX_REMOVED = 2 * MAX_SHARED;

  /// A command that has changed this many rows starts on no further name or directory.
  public static final int MAX_ROWS = 2_000;

  private static final int PAGE = 256;

  private final Overlay state;
  private final int namespace;
  private final DeletedDirectories directories;

  /// The directories that have lost versions since the last [#prune].
  private final Set<InodeId> affected = new TreeSet<>();

  /// The number of versions and deleted directories that a purge removed, and had to leave.
  public record Purged(long removed, long denied) {}

  public VersionRetention(Overlay state, int namespace) {
    this.state = state;
    this.namespace = namespace;
    this.directories = new DeletedDirectories(state, namespace);
  }

  public static VersionPolicy policy(StateReader state, int namespace) {
    return state
        .get(Namespace.key(namespace))
        .map(Namespace::versions)
        .orElse(VersionPolicy.DISABLED);
  }

  /// Removes the versions of a name that exceed the policy's count.
  public void trim(VersionName name) {
    Optional<Integer> currentAuthor =
        state
            .get(name.dentryKey(namespace))
            .flatMap(entry -> state.get(entry.childKey()))
            .flatMap(file -> versionOf(state, file))
            .filter(version -> !version.isPermanent() && version.names().contains(name))
            .map(FileVersion::author);
    int count = policy(state, namespace).count();
    Map<Integer, List<RestorePointIndex>> byAuthor = new TreeMap<>();
    for (RestorePointIndex entry : state.scanAll(RestorePointIndex.byAuthor(namespace, name))) {
      byAuthor.computeIfAbsent(entry.toAuthor(), _ -> new ArrayList<>()).add(entry);
    }
    byAuthor.forEach((author, entries) ->
        thin(
            name,
            currentAuthor.equals(Optional.of(author))
                ? entries.subList(1, entries.size())
                : entries,
            count));
  }

  /// Like [#trim(VersionName)], after one version of an author was added. An exact bound stops the
  /// scan before the tombstones of earlier removals.
  void trim(VersionName name, int author) {
    int count = policy(state, namespace).count();
    thin(name, state.scan(RestorePointIndex.byAuthor(namespace, name, author), count + 1), count);
  }

  /// @param entries one author's versions, newest first
  private void thin(VersionName name, List<RestorePointIndex> entries, int count) {
    if (entries.size() > count) {
      List<Long> times =
          entries.stream()
              .map(it -> ((FileVersion) state.get(it.target()).orElseThrow()).createdNanos())
              .toList();
      evict(
          name,
          VersionThinning.surplus(times, count).stream()
              .limit(MAX_REMOVED)
              .map(entries::get)
              .toList());
    }
  }

  private void evict(VersionName name, List<RestorePointIndex> entries) {
    for (RestorePointIndex entry : entries) {
      FileVersion version = (FileVersion) state.get(entry.target()).orElseThrow();
      List<VersionName> former = version.names().subList(0, version.names().indexOf(name));
      removeNames(version, it -> it.equals(name) || (former.contains(it) && isVacant(it)));
    }
    prune();
  }

  /// Returns the version that has the same content as `file`, which exists after a rename.
  static Optional<FileVersion> versionOf(Overlay state, Inode file) {
    return state.scan(FileVersion.of(file.namespace(), file.id()), 1).stream()
        .filter(it -> RestorePointLookup.inodeOf(state, it).version() == file.version())
        .findFirst();
  }

  /// Deletes the versions with these generations, where they still exist.
  public void delete(List<Long> generations) {
    for (long generation : generations) {
      RestorePointLookup.version(state, namespace, generation)
          .ifPresent(it -> removeNames(it, _ -> true));
    }
    prune();
  }

  /// Deletes the versions of a path that the caller may remove, and discards the caller's deleted
  /// directories at that path. Versions that another existing file shares remain in its history.
  public Purged purge(Caller caller, PathHistory path) throws RejectedException {
    HistoryPermissions permissions = new HistoryPermissions(state, caller);
    long found = 0;
    long removed = 0;
    for (VersionName name : path.names()) {
      if (state.size() >= MAX_ROWS
          || !permissions.canSearch(namespace, name.directory(), NamespaceRole.WRITER)) {
        continue;
      }
      Predicate<FileVersion> removable = removable(caller, name);
      for (FileVersion version : RestorePointLookup.versions(state, namespace, name).toList()) {
        found++;
        if (removed < MAX_REMOVED && removable.test(version)) {
          // Permission at a former name does not extend to where the file was moved.
          List<VersionName> former = version.names().subList(0, version.names().indexOf(name));
          removeNames(
              version,
              it ->
                  it.equals(name)
                      || (isVacant(it)
                          && (former.contains(it) || canPurgeAt(caller, it, version))));
          removed++;
        }
      }
      int markers = purgeMarkers(caller, name);
      found += markers;
      removed += markers;
      for (DeletedDentry entry :
          state.scanAll(DeletedDentry.of(namespace, name.directory().value(), name.name()))) {
        found++;
        Inode deleted = state.get(entry.childKey()).orElseThrow().last();
        if (new PurgeRights(state, caller, namespace)
            .covers(name.directory(), deleted, /* history= */ true)) {
          directories.discard(entry);
          affected.add(name.directory());
          removed++;
        }
      }
    }
    prune();
    return new Purged(removed, found - removed);
  }

  private boolean canPurgeAt(Caller caller, VersionName name, FileVersion version) {
    return removable(caller, name).test(version)
        && (!caller.isConfined()
            || new HistoryPermissions(state, caller)
                .canSearch(namespace, name.directory(), NamespaceRole.WRITER));
  }

  private int purgeMarkers(Caller caller, VersionName name) {
    List<DeleteMarker> markers =
        state.scan(DeleteMarker.of(namespace, name, Long.MAX_VALUE), MAX_SHARED).stream()
            .filter(it -> canRemove(caller, it))
            .toList();
    markers.forEach(it -> state.delete(it.key()));
    affected.add(name.directory());
    return markers.size();
  }

  /// Returns whether the caller may delete a marker in a directory that the caller can reach.
  public boolean canRemove(Caller caller, DeleteMarker marker) {
    return new HistoryPermissions(state, caller)
        .present(namespace, marker.name().directory())
        .filter(it ->
            marker.uid() == caller.uid()
                ? Permissions.isAllowed(state, caller, it, Permissions.WRITE)
                : canRemoveAll(caller, it))
        .isPresent();
  }

  /// Returns whether the caller may delete a version in a directory that the caller can reach.
  public boolean canRemove(Caller caller, FileVersion version, VersionName name) {
    return removable(caller, name).test(version);
  }

  /// Returns the versions that may follow a file to another name. It omits those that the caller
  /// could purge only there, and those that would displace versions that the caller cannot purge.
  List<FileVersion> movable(Caller caller, Inode file, VersionName from, VersionName to) {
    Set<Integer> protectedAuthors =
        RestorePointLookup.versions(state, namespace, to)
            .filter(removable(caller, to).negate())
            .filter(it -> it.author() != caller.uid() && !it.inode().equals(file.id()))
            .map(FileVersion::author)
            .collect(Collectors.toCollection(TreeSet::new));
    return RestorePointLookup.versions(state, namespace, from)
        .filter(it -> !it.isPermanent())
        .filter(deletable(caller, from).or(it -> it.inode().equals(file.id())))
        .filter(it -> !protectedAuthors.contains(it.author()))
        .limit(MAX_SHARED)
        .toList();
  }

  /// Returns a test for the versions of a name that the caller may purge.
  private Predicate<FileVersion> removable(Caller caller, VersionName name) {
    return new PurgeRights(state, caller, namespace).coversAll(name.directory())
        ? deletable(caller, name)
        : deletable(caller, name)
            .and(it -> RestorePointLookup.inodeOf(state, it).ownership().uid() == caller.uid());
  }

  /// Returns a test for the versions of a name whose files the caller could delete there.
  private Predicate<FileVersion> deletable(Caller caller, VersionName name) {
    Optional<Inode> directory =
        new HistoryPermissions(state, caller).present(namespace, name.directory());
    if (directory.isEmpty() || canRemoveAll(caller, directory.get())) {
      return _ -> true;
    }
    return it -> canRemove(caller, directory.get(), RestorePointLookup.inodeOf(state, it));
  }

  /// Returns whether the caller may remove the entries of a directory regardless of their owners.
  private boolean canRemoveAll(Caller caller, Inode directory) {
    return canRemove(caller, directory, directory);
  }

  private boolean canRemove(Caller caller, Inode directory, Inode file) {
    return Permissions.isRemovable(state, caller, directory, file);
  }

  /// Deletes a bounded number of the versions in discarded directories.
  public void purgeDiscarded() {
    for (DeletedDentry next :
        state.scan(DeletedDentry.of(namespace, DeletedDirectory.DISCARDED), PAGE)) {
      InodeId id = next.child();
      List<DeletedDentry> children = state.scan(DeletedDentry.of(namespace, id.value()), PAGE);
      children.forEach(directories::discard);
      List<FileVersion> versions =
          RestorePointLookup.versions(state, RestorePointIndex.versions(namespace, id), PAGE);
      for (FileVersion version : new LinkedHashSet<>(versions)) {
        // A file that was moved out of the directory keeps its history, even once it is deleted.
        boolean movedOut = !version.names().getLast().directory().equals(id);
        removeNames(version, it -> it.directory().equals(id) || (!movedOut && isVacant(it)));
      }
      List<DeleteMarker> markers = state.scan(DeleteMarker.of(namespace, id), PAGE);
      markers.forEach(it -> state.delete(it.key()));
      if (children.size() < PAGE && versions.size() < PAGE && markers.size() < PAGE) {
        directories.remove(id);
      }
      if (state.size() >= MAX_ROWS) {
        break;
      }
    }
    prune();
  }

  private boolean isVacant(VersionName name) {
    return state.get(name.dentryKey(namespace)).isEmpty();
  }

  private void removeNames(FileVersion version, Predicate<VersionName> removed) {
    setNames(version, version.names().stream().filter(removed.negate()).toList());
  }

  /// Replaces the names of a version. A `trim` must follow.
  void setNames(FileVersion version, List<VersionName> names) {
    version.names().stream()
        .filter(it -> !names.contains(it))
        .forEach(it -> affected.add(it.directory()));
    if (names.isEmpty()) {
      RestorePoints.delete(state, version);
    } else if (!names.equals(version.names())) {
      RestorePoints.update(state, version.withNames(names));
    }
  }

  private void prune() {
    affected.forEach(it -> directories.prune(it.value()));
    affected.clear();
  }
}
