package io.skerry.fuse.ops;

import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.linux.ProcessGroups;
import io.skerry.fuse.protocol.RequestHeader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PosixId;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/// Maps the caller of a FUSE request to a file system view with that caller's permissions.
/// Thread-safe.
///
/// In multi-user mode callers are impersonated, with two exceptions that use the connection's own
/// identity: the mount owner, which holds its key anyway, and local root if that identity is a
/// superuser. Otherwise root is squashed to `nobody`, unless the identity may impersonate it. An
/// [IdMap] decides which user of the cluster a caller is.
public final class CallerFileSystems {
  private static final PosixUser NOBODY = new PosixUser(65_534, 65_534, List.of());
  private static final int ROOT_UID = 0;

  /// The cache is cleared at this size; views are cheap to recreate.
  private static final int MAX_CACHED_VIEWS = 1_000;

  private final Optional<MultiUserSettings> multiUser;
  private final ProcessGroups groups = new ProcessGroups();
  private final HostIds ids;
  private volatile Views views;

  /// The view of the connection's own identity, and those derived from it.
  private record Views(FileSystem mount, Map<PosixUser, FileSystem> impersonated) {}

  /// Settings of multi-user mode.
  ///
  /// @param mountOwnerUid uid of the user that created the mount
  /// @param kernelChecks whether the mount has `default_permissions`
  private record MultiUserSettings(
      int mountOwnerUid, boolean superuser, boolean squashRoot, boolean kernelChecks) {}

  private CallerFileSystems(
      FileSystem mountFiles, Optional<MultiUserSettings> multiUser, HostIds ids) {
    this.ids = ids;
    this.views = new Views(mountFiles, new ConcurrentHashMap<>());
    this.multiUser = multiUser;
  }

  /// Runs all requests as the connection's identity.
  public static CallerFileSystems singleUser(FileSystem mountFiles, String path, int mountOwnerUid)
      throws SkerryException {
    // Root copies trees with their numeric owners.
    var matching = mountOwnerUid == ROOT_UID ? HostIds.Matching.NONE : HostIds.Matching.OWNER;
    var ids = new HostIds(mountFiles, path, matching, mountOwnerUid);
    return new CallerFileSystems(mountFiles, Optional.empty(), ids);
  }

  /// Runs each request as its caller.
  ///
  /// @param mountOwnerUid uid of the user that creates the mount
  /// @param kernelChecks whether the mount has `default_permissions`
  /// @throws SkerryException NOT_PERMITTED if the connection's identity may not impersonate any
  ///   user
  public static CallerFileSystems multiUser(
      Skerry skerry, FileSystem mountFiles, String path, int mountOwnerUid, boolean kernelChecks)
      throws SkerryException {
    UserAccount user = skerry.cluster().whoAmI();
    boolean superuser = user.role().equals(Optional.of(Role.ADMIN));
    if (!superuser && user.impersonationRanges().isEmpty()) {
      throw SkerryException.of(
          ErrorCode.NOT_PERMITTED,
          user.name(),
          "allow_other requires permission to impersonate users; an administrator can"
              + " grant it with: "
              + ShellCommand.of("skerry user impersonate %s USERS", user.name()));
    }
    boolean squashRoot = user.impersonationRanges().stream().noneMatch(it -> it.contains(ROOT_UID));
    // Only a volume's identity may impersonate root. Its IDs are those of containers.
    var matching = squashRoot ? HostIds.Matching.ALL : HostIds.Matching.NONE;
    return new CallerFileSystems(
        mountFiles,
        Optional.of(new MultiUserSettings(mountOwnerUid, superuser, squashRoot, kernelChecks)),
        new HostIds(mountFiles, path, matching, mountOwnerUid));
  }

  HostIds ids() {
    return ids;
  }

  FileSystem mountFiles() {
    return views.mount();
  }

  /// Switches to the view of another primary.
  void setMountFiles(FileSystem files) {
    views = new Views(files, new ConcurrentHashMap<>());
    ids.follow(files);
  }

  /// Returns whether all callers have the same permissions.
  boolean isSingleUser() {
    return multiUser.isEmpty();
  }

  /// Returns whether `files` is the view of the connection's own identity.
  boolean isMountIdentity(FileSystem files) {
    return files.equals(mountFiles());
  }

  /// Returns whether [SpecialFileGuard] applies. It does not to a volume, whose pods trust each
  /// other.
  boolean guardsSpecialFiles() {
    return multiUser.filter(it -> it.squashRoot() && !it.kernelChecks()).isPresent();
  }

  /// Returns the uid that a view impersonates, unless the view has left the cache.
  OptionalInt impersonatedUid(FileSystem files) {
    return views.impersonated().entrySet().stream()
        .filter(it -> it.getValue().equals(files))
        .mapToInt(it -> it.getKey().uid())
        .findAny();
  }

  /// Returns the view for the caller of a request.
  FileSystem files(RequestHeader header) {
    if (multiUser.isEmpty()) {
      return mountFiles();
    }
    if (header.uid() == ROOT_UID) {
      if (multiUser.get().superuser()) {
        return mountFiles();
      }
      if (multiUser.get().squashRoot()) {
        return files(NOBODY);
      }
    } else if (header.uid() == multiUser.get().mountOwnerUid()) {
      return mountFiles();
    }
    // The kernel sends an invalid ID if the caller has none in the mount's user namespace.
    if (header.uid() == PosixId.INVALID) {
      return files(NOBODY);
    }
    HostIds.Maps maps = ids.known();
    return files(
        new PosixUser(
            maps.users().toClaim(header.uid()),
            header.gid() == PosixId.INVALID ? NOBODY.gid() : maps.groups().toClaim(header.gid()),
            groups.of(header.pid(), header.uid(), header.gid()).stream()
                .map(maps.groups()::toClaim)
                .toList()));
  }

  private FileSystem files(PosixUser user) {
    Views current = views;
    if (current.impersonated().size() >= MAX_CACHED_VIEWS) {
      current.impersonated().clear();
    }
    return current.impersonated().computeIfAbsent(user, current.mount()::impersonate);
  }
}
