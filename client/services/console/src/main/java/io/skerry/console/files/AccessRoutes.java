package io.skerry.console.files;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.ShareStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HomeNamespace;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Tells the pages where the user can go and which controls to show. The answers are advisory,
/// because the servers check each operation. They come from roles and ACLs where possible, because
/// every refused probe would appear in the audit log.
final class AccessRoutes {
  private static final int WRITE = 2;
  private static final int STICKY = 01000;
  private static final int HOME_MODE = 0700;
  private static final Set<ErrorCode> REFUSALS =
      EnumSet.of(ErrorCode.PERMISSION_DENIED, ErrorCode.ROLE_REFUSED, ErrorCode.READ_ONLY);

  /// The state of the user's home directory.
  enum Home {
    READY,
    /// The user may create it.
    MISSING,
    /// The name belongs to somebody else, such as a deleted account of the same name.
    TAKEN,
    /// The cluster has no home directories, or none for this user.
    UNAVAILABLE
  }

  /// @param shared one share for each directory that others have shared with the user
  /// @param namespaces those in which the user has a role
  record Places(Home home, String homePath, List<ShareStatus> shared, List<String> namespaces) {}

  /// What the user may do at a path or, if that was deleted, in its nearest ancestor.
  ///
  /// @param folder the path, or its parent if it is not a directory
  /// @param removeAny false if the sticky bit protects other users' entries
  /// @param manage whether the user is an owner of the namespace
  /// @param share whether the user may share the entry with users and groups
  /// @param purge whether the user may delete from the trash
  /// @param snapshots whether the user can read or create any
  record Access(
      String folder,
      boolean write,
      boolean removeAny,
      boolean manage,
      boolean share,
      boolean purge,
      boolean snapshots) {}

  private interface Probe {
    boolean test() throws SkerryException;
  }

  private final Skerry skerry;
  private final FileSystem files;

  AccessRoutes(Skerry skerry) {
    this.skerry = skerry;
    this.files = skerry.files();
  }

  void register(Routes routes) {
    routes.get("/api/files/places", _ -> places());
    routes.action("/api/files/create-home", _ -> createHome());
    routes.get("/api/files/access", call -> access(ClusterPath.of(call)));
  }

  private Places places() throws SkerryException {
    UserAccount user = skerry.cluster().whoAmI();
    Map<String, NamespaceRole> roles = new TreeMap<>();
    skerry.cluster().namespaces().forEach(it -> roles.put(it.name(), it.roleOf(user)));
    NamespaceRole inHome = roles.getOrDefault(HomeNamespace.NAME, NamespaceRole.NONE);
    Home home = inHome.includes(NamespaceRole.WRITER) ? home(user) : Home.UNAVAILABLE;
    if (home != Home.UNAVAILABLE && inHome != NamespaceRole.OWNER) {
      roles.remove(HomeNamespace.NAME);
    }
    roles.values().removeIf(NamespaceRole.NONE::equals);
    Map<String, ShareStatus> shared = new TreeMap<>();
    for (ShareStatus share : files.shares().received()) {
      if (share.path().isPresent()
          && !(share.path().get() + "/").startsWith(homePath(user) + "/")) {
        shared.merge(share.path().get(), share, (a, b) -> a.role().includes(b.role()) ? a : b);
      }
    }
    return new Places(
        home, homePath(user), List.copyOf(shared.values()), List.copyOf(roles.keySet()));
  }

  private static String homePath(UserAccount user) {
    return "/" + HomeNamespace.NAME + "/" + user.name();
  }

  private Home home(UserAccount user) throws SkerryException {
    try {
      FileStatus status = files.stat(homePath(user));
      return status.isDirectory() && status.uid() == user.uid() ? Home.READY : Home.TAKEN;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND && !REFUSALS.contains(e.errorCode())) {
        throw e;
      }
      return e.errorCode() == ErrorCode.NOT_FOUND ? Home.MISSING : Home.UNAVAILABLE;
    }
  }

  private void createHome() throws SkerryException {
    try {
      files.createDirectory(homePath(skerry.cluster().whoAmI()), HOME_MODE);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
    }
  }

  private Access access(ClusterPath path) throws SkerryException {
    ClusterPath existing = path;
    while (existing.names().size() > 1 && !files.exists(existing.text())) {
      existing = existing.parent();
    }
    FileStatus status = files.stat(existing.text(), LinkPolicy.FOLLOW);
    UserAccount user = skerry.cluster().whoAmI();
    NamespaceStatus namespace = path.settings(skerry);
    NamespaceRole role = namespace.roleOf(user);
    boolean manage = role == NamespaceRole.OWNER;
    boolean owns = status.uid() == user.uid();
    // Everybody is a writer in the namespaces of home directories and buckets.
    boolean member = role.includes(NamespaceRole.WRITER) && !isGuest(user, existing);
    return new Access(
        (status.isDirectory() ? path : existing.parent()).text(),
        !status.isHistory() && isPermitted(() -> canWrite(status)),
        (status.mode() & STICKY) == 0 || owns || user.role().equals(Optional.of(Role.ADMIN)),
        manage,
        (status.isDirectory() || status.isRegular())
            && !status.isHistory()
            && (manage || (member && owns)),
        manage || member,
        manage
            || (role != NamespaceRole.NONE
                && isPermitted(() -> !files.snapshots().list(namespace.name()).isEmpty())));
  }

  /// Only the server knows the role at a path, the credential's scope and the state of mirrors.
  private boolean canWrite(FileStatus status) throws SkerryException {
    String path =
        files.stat(status.path()).isSymbolicLink() ? files.realPath(status.path()) : status.path();
    files.access(path, WRITE);
    return true;
  }

  /// Returns whether a path is in another user's home directory or bucket.
  private boolean isGuest(UserAccount user, ClusterPath path) throws SkerryException {
    ClusterPath top = new ClusterPath(path.names().stream().limit(2).toList());
    return List.of(HomeNamespace.NAME, BucketNamespace.NAME).contains(top.namespace())
        && files.stat(top.text()).uid() != user.uid();
  }

  private static boolean isPermitted(Probe probe) throws SkerryException {
    try {
      return probe.test();
    } catch (SkerryException e) {
      if (!REFUSALS.contains(e.errorCode())) {
        throw e;
      }
      return false;
    }
  }
}
