package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Decides who may read snapshots and file versions. The caller needs permission both at the time
/// of the restore point and now, so revoking access to a file also revokes access to its history.
///
/// Permission now means permission on the present inode and search permission along one of its
/// present paths. A deleted inode has the permissions and location in its [Tombstone]. If a deleted
/// ancestor has neither that nor a [DeletedDirectory], only the inode's owner and administrators
/// have access.
///
/// Saving by rename changes the inode, so the caller also needs permission on the inode's
/// successors. Other users' successors do not restrict its owner.
///
/// An instance caches ancestors and serves one request in one namespace. Not thread-safe.
public final class HistoryPermissions {
  /// Bounds the ancestors that one check reads, across all hard links.
  private static final int MAX_STEPS = 8_192;

  private static final int MAX_LINKS_TRIED = 64;

  /// Bounds the size of a [FileVersion], counting directories and ACL entries.
  private static final int MAX_RECORDED_ENTRIES = 512;

  private final StateReader state;
  private final Caller caller;
  private final Map<Long, PathAccess> paths = new TreeMap<>();
  private final Map<Long, SuccessorSearch> searches = new TreeMap<>();
  private final Map<Long, Set<InodeId>> searchable = new TreeMap<>();
  private int steps;

  /// The present path to a directory, including the directory itself.
  ///
  /// @param role the caller's role on the entries of the directory, judged by the known directories
  /// @param complete whether every directory is known
  /// @param linked whether no directory has been deleted
  private record PathAccess(PathRole role, boolean complete, boolean linked) {
    boolean searchable() {
      return role.isReachable();
    }
  }

  /// @param state the live state
  public HistoryPermissions(StateReader state, Caller caller) {
    this.state = state;
    this.caller = caller;
  }

  /// Like [Permissions#isAllowed], but faster for many inodes in history. Search permission along
  /// the path inside a snapshot is checked by path resolution.
  ///
  /// @param inode a live inode, or one whose ID has a view
  public boolean isAllowed(Inode inode, int bits) {
    InodeId id = inode.id();
    if (id.isLive()) {
      return Permissions.grants(state, caller, inode, bits);
    }
    if ((bits & Permissions.WRITE) != 0
        || (id.view() != InodeId.FILE_VERSION_VIEW && !grantedThen(inode, bits))) {
      return false;
    }
    return switch (id.view()) {
      case InodeId.SNAPSHOT_DIRECTORY_VIEW -> true;
      case InodeId.FILE_VERSION_VIEW -> {
        StateReader live = state.forHistory();
        yield live.get(RestorePointIndex.version(inode.namespace(), id.number()))
            .or(() -> live.get(RestorePointIndex.permanentVersion(inode.namespace(), id.number())))
            .map(entry -> (FileVersion) live.get(entry.target()).orElseThrow())
            .filter(version -> isAllowed(version, inode, bits))
            .isPresent();
      }
      default ->
          bits == 0
              || state
                  .forHistory()
                  .get(RestorePointIndex.snapshotView(inode.namespace(), id.view()))
                  .flatMap(entry -> state.forHistory().get(entry.target()))
                  .filter(snapshot -> isAllowedSince(snapshot, inode, bits))
                  .isPresent();
    };
  }

  /// The directory of snapshots has the permissions of the root.
  private boolean grantedThen(Inode inode, int bits) {
    return grants(
        inode.id().view() == InodeId.SNAPSHOT_DIRECTORY_VIEW
            ? present(inode.namespace(), InodeId.ROOT).orElseThrow()
            : inode,
        bits);
  }

  /// Returns whether the caller could reach the file with these permissions when the version was
  /// created, and still can.
  ///
  /// @param then the inode at the version's generation
  /// @param bits 0 checks only the paths
  public boolean isAllowed(FileVersion version, Inode then, int bits) {
    return grantedThen(version, then, bits)
        && couldReach(version, then)
        && isAllowedNow(version.namespace(), version.inode(), bits)
        && (caller.superuser()
            || successorsAllow(
                version.namespace(), version.generation(), version.inode(), version.names(), bits));
  }

  /// The shares count that existed at the time, at the place where the version is listed.
  private boolean grantedThen(FileVersion version, Inode then, int bits) {
    StateReader live = state.forHistory();
    return Permissions.grantsInPlace(live, caller, then, bits)
        || (!precedesConversion(version, then)
            && version.names().stream()
                .anyMatch(name ->
                    roleIn(version.namespace(), name.directory())
                        .at(live, caller, then.withId(version.inode()))
                        .allows(live, caller, then, bits, version.createdNanos())));
  }

  /// Shares of format level 1 gave nothing but ACL entries, even to the owners of directories.
  private boolean precedesConversion(FileVersion version, Inode then) {
    return then.sharing().equals(Sharing.NONE)
        && version.createdNanos()
            < state.forHistory().counter(Counter.Kind.SHARES_CONVERTED, version.namespace());
  }

  private PathRole roleIn(int namespace, InodeId directory) {
    steps = 0;
    return path(namespace, directory.value()).role();
  }

  /// A version records no IDs of its ancestors. A caller with shares or a scope therefore needs a
  /// role where the version is listed. An ancestor that refused the caller is passed only if the
  /// file was shared at the time, and one like it still leads there.
  private boolean couldReach(FileVersion version, Inode then) {
    List<AccessControl> refusing =
        version.ancestors().stream()
            .filter(
                it -> !Permissions.grants(caller, it.ownership(), it.acl(), Permissions.EXECUTE))
            .toList();
    if (refusing.isEmpty() && caller.grants().role() != NamespaceRole.NONE) {
      return true;
    }
    return version.names().stream()
        .map(VersionName::directory)
        .allMatch(directory ->
            (canSearch(version.namespace(), directory) || isShared(version))
                && (refusing.isEmpty()
                    || (wasShared(version, then, directory)
                        && leadingTo(version, then, directory).containsAll(refusing))));
  }

  /// Returns the present ancestors that can stand for those that a version has recorded. Converting
  /// a share gives its directories their earlier modes again, although they admit the members.
  private List<AccessControl> leadingTo(FileVersion version, Inode then, InodeId directory) {
    StateReader live = state.forHistory();
    if (!precedesConversion(version, then)) {
      return ancestors(live, then, directory);
    }
    List<AccessControl> refusing = new ArrayList<>();
    Optional<Inode> next = present(version.namespace(), directory);
    for (int depth = 0; next.isPresent() && depth < MAX_STEPS; depth++) {
      Inode ancestor = next.get();
      if (!grants(ancestor, Permissions.EXECUTE)) {
        refusing.add(Permissions.access(live, ancestor));
      }
      next =
          ancestor.parent() == 0 || ancestor.id().equals(InodeId.ROOT)
              ? Optional.empty()
              : present(version.namespace(), new InodeId(ancestor.parent()));
    }
    return refusing;
  }

  /// Returns whether the version's file itself is shared with the caller.
  private boolean isShared(FileVersion version) {
    return present(version.namespace(), version.inode())
        .filter(it -> !PathRole.shares(state, caller, it).isEmpty())
        .isPresent();
  }

  /// A share of format level 1 left entries in the file's ACL.
  private boolean wasShared(FileVersion version, Inode then, InodeId directory) {
    return (then.extras().acl() != 0 && caller.grants().hasShares())
        || (!precedesConversion(version, then)
            && roleIn(version.namespace(), directory)
                .at(state.forHistory(), caller, then.withId(version.inode()))
                .isReachedBy(
                    caller,
                    Permissions.access(state.forHistory(), then),
                    Permissions.READ,
                    version.createdNanos()));
  }

  /// Checks the present permissions of an inode in a snapshot and those of its successors.
  ///
  /// @param then the inode in the snapshot, with or without a view
  private boolean isAllowedSince(RestorePoint snapshot, Inode then, int bits) {
    if (caller.superuser()) {
      return true;
    }
    InodeId id = new InodeId(then.id().number());
    List<VersionName> names = new ArrayList<>();
    if (!then.extras().name().isEmpty()) {
      InodeId parent = new InodeId(new InodeId(then.parent()).number());
      names.add(new VersionName(parent, new Name(then.extras().name())));
    }
    if (!then.isDirectory() && then.links() > 1) {
      search(then.namespace(), snapshot.generation())
          .links(id, MAX_LINKS_TRIED)
          .forEach(names::add);
    }
    return isAllowedNow(then.namespace(), id, bits)
        && successorsAllow(then.namespace(), snapshot.generation(), id, names, bits);
  }

  private SuccessorSearch search(int namespace, long generation) {
    return searches.computeIfAbsent(
        generation, it -> new SuccessorSearch(state.forHistory(), namespace, it));
  }

  /// Checks the entries that have had one of an inode's names since a generation.
  boolean successorsAllow(
      int namespace, long generation, InodeId id, List<VersionName> names, int bits) {
    Inode original = present(namespace, id).orElseThrow();
    boolean owner = Permissions.isOwnerOrSuperuser(caller, original);
    return names.stream()
        .allMatch(name ->
            allows(search(namespace, generation).find(name, original.type()), id, owner, bits)
                && (owner || canSearchSuccessors(namespace, generation, name.directory())));
  }

  /// Checks the successors of a directory and of its ancestors.
  private boolean canSearchSuccessors(int namespace, long generation, InodeId directory) {
    Set<InodeId> known = searchable.computeIfAbsent(generation, _ -> new LinkedHashSet<>());
    Set<InodeId> chain = new LinkedHashSet<>();
    InodeId id = directory;
    while (!known.contains(id) && chain.size() < MAX_STEPS && chain.add(id)) {
      Optional<Inode> ancestor = search(namespace, generation).named(id);
      if (ancestor.isPresent()) {
        VersionName name = VersionName.of(ancestor.get());
        boolean owner = Permissions.isOwnerOrSuperuser(caller, ancestor.get());
        if (!allows(
            search(namespace, generation).find(name, FileType.DIRECTORY),
            id,
            owner,
            Permissions.EXECUTE)) {
          return false;
        }
        id = name.directory();
      }
    }
    known.addAll(chain);
    return true;
  }

  /// @param id the original inode, which is checked separately
  /// @param owner whether the caller owns it
  private boolean allows(SuccessorSearch.Result found, InodeId id, boolean owner, int bits) {
    return (owner || found.complete())
        && found.linked().stream()
            .filter(it -> !it.id().equals(id) && (!owner || it.ownership().uid() == caller.uid()))
            .allMatch(it -> grants(it, bits) && canReach(it))
        && found.deleted().stream()
            .filter(
                it -> !it.holder().id().equals(id) && (!owner || it.holder().uid() == caller.uid()))
            .allMatch(it -> deletedSuccessorAllows(it, bits));
  }

  private boolean deletedSuccessorAllows(Successor row, int bits) {
    steps = 0;
    PathAccess path = path(row.namespace(), row.location().directory().value());
    AccessControl last = row.holder().access();
    boolean shared =
        !Privacy.isPrivate(last.ownership(), last.acl())
            && path.role().isReachedBy(caller, last, bits, Long.MAX_VALUE);
    return (shared || Permissions.grants(caller, last.ownership(), last.acl(), bits))
        && path.searchable()
        && (path.complete() || row.holder().uid() == caller.uid());
  }

  /// Returns whether the whole path of a live or deleted directory is known and searchable.
  public boolean canSearch(int namespace, InodeId directory) {
    steps = 0;
    PathAccess access = path(namespace, directory.value());
    return access.searchable() && access.complete();
  }

  /// Returns whether the caller may search a live or deleted directory and has this role in it.
  public boolean canSearch(int namespace, InodeId directory, NamespaceRole needed) {
    return canSearch(namespace, directory)
        && path(namespace, directory.value()).role().role().includes(needed);
  }

  /// Returns whether the caller's grants give this role on one of a file's present or last links,
  /// regardless of modes and ACLs.
  ///
  /// @param file a live, deleted or historical file
  /// @param ifUnknown the result for a file whose location is no longer known
  public boolean hasRole(Inode file, NamespaceRole needed, boolean ifUnknown) {
    if (!file.id().isLive()) {
      return needed == NamespaceRole.READER && isAllowed(file, Permissions.READ);
    }
    Inode latest = present(file.namespace(), file.id()).orElse(file);
    List<PathAccess> links = links(latest);
    return links.stream()
            .anyMatch(path -> path.role().at(state, caller, latest).granted().includes(needed))
        || (ifUnknown
            && !links.stream().allMatch(PathAccess::complete)
            && Permissions.scopeExists(state, caller, file.namespace()));
  }

  /// Checks only the present permissions and path of an inode, which may have been deleted.
  ///
  /// @param id a live ID
  /// @param bits 0 checks only the path
  public boolean isAllowedNow(int namespace, InodeId id, int bits) {
    return caller.superuser()
        || present(namespace, id)
            .filter(inode -> grants(inode, bits) && canReach(inode))
            .isPresent();
  }

  private boolean grants(Inode inode, int bits) {
    return Permissions.grants(state.forHistory(), caller, inode, bits);
  }

  /// Returns the inode's latest permissions and location, with no links if it was deleted.
  public Optional<Inode> present(int namespace, InodeId id) {
    return present(state, namespace, id);
  }

  static Optional<Inode> present(StateReader state, int namespace, InodeId id) {
    Optional<Inode> live = state.forHistory().get(Inode.key(namespace, id));
    if (live.isPresent() && live.get().links() > 0) {
      return live;
    }
    return state
        .forHistory()
        .get(Tombstone.key(namespace, id))
        .map(Tombstone::last)
        .or(() -> deletedDirectory(state.forHistory(), namespace, id))
        .map(last -> live.orElse(last).withName(last.parent(), "").withLinks(0))
        .or(() -> live);
  }

  private static Optional<Inode> deletedDirectory(StateReader state, int namespace, InodeId id) {
    return state.get(DeletedDirectory.key(namespace, id)).map(DeletedDirectory::last);
  }

  private boolean canReach(Inode inode) {
    if (inode.id().equals(InodeId.ROOT)) {
      return PathRole.start(caller).at(state, caller, inode).isReachable();
    }
    List<PathAccess> links = links(inode);
    // A link in a deleted tree counts only if the file has no other.
    boolean linked = links.size() > MAX_LINKS_TRIED || links.stream().anyMatch(PathAccess::linked);
    boolean owner = Permissions.isOwnerOrSuperuser(caller, inode);
    return links.stream()
        .anyMatch(path ->
            path.role().at(state, caller, inode).isReachable()
                && (path.complete() || owner)
                && (path.linked() || !linked));
  }

  /// Returns the paths to the directories that contain an inode.
  private List<PathAccess> links(Inode inode) {
    steps = 0;
    int namespace = inode.namespace();
    List<PathAccess> links = new ArrayList<>(List.of(path(namespace, inode.parent())));
    if (!inode.isDirectory() && inode.links() > 1) {
      for (LinkName link :
          state.forHistory().scan(LinkName.of(namespace, inode.id()), MAX_LINKS_TRIED)) {
        links.add(path(namespace, link.parent().value()));
      }
    }
    return links;
  }

  private PathAccess path(int namespace, long directory) {
    List<Inode> chain = new ArrayList<>();
    long current = directory;
    PathAccess access = paths.get(current);
    while (access == null) {
      Optional<Inode> found =
          current == 0 || ++steps > MAX_STEPS
              ? Optional.empty()
              : present(namespace, new InodeId(current));
      if (found.isEmpty()) {
        access =
            new PathAccess(
                PathRole.start(caller).deleted(), /* complete= */ false, /* linked= */ false);
      } else {
        chain.add(found.get());
        current = found.get().parent();
        access =
            found.get().id().equals(InodeId.ROOT)
                ? new PathAccess(PathRole.start(caller), /* complete= */ true, /* linked= */ true)
                : paths.get(current);
      }
    }
    for (Inode next : chain.reversed()) {
      access =
          new PathAccess(
              access.role().through(state.forHistory(), caller, next),
              access.complete(),
              access.linked() && next.links() > 0);
      paths.put(next.id().value(), access);
    }
    return access;
  }

  /// Returns [FileVersion#ancestors] for a file in `directory`. If the path is unknown or too large
  /// to record, the result admits only the file's owner.
  public static List<AccessControl> ancestors(StateReader state, Inode file, InodeId directory) {
    Set<AccessControl> restrictions = new LinkedHashSet<>();
    int entries = 0;
    long current = directory.value();
    for (int depth = 0; depth < MAX_STEPS && current != 0; depth++) {
      InodeId id = new InodeId(current);
      Inode ancestor =
          state
              .get(Inode.key(file.namespace(), id))
              .filter(it -> it.links() > 0)
              .or(() -> deletedDirectory(state, file.namespace(), id))
              .orElse(null);
      if (ancestor == null) {
        break;
      }
      List<Acl.Entry> acl = Acls.entries(state, file.namespace(), ancestor.extras().acl());
      boolean open = acl.isEmpty() && (ancestor.ownership().mode() & 0111) == 0111;
      if (!open && restrictions.add(new AccessControl(ancestor.ownership(), acl))) {
        entries += 1 + acl.size();
      }
      if (entries > MAX_RECORDED_ENTRIES) {
        break;
      }
      if (ancestor.id().equals(InodeId.ROOT)) {
        return List.copyOf(restrictions);
      }
      current = ancestor.parent();
    }
    return List.of(
        new AccessControl(new Inode.Ownership(file.ownership().uid(), 0, 0100), List.of()));
  }
}
