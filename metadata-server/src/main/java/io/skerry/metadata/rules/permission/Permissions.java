package io.skerry.metadata.rules.permission;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import java.util.List;
import java.util.Map;

/// Permission checks on modes, ACLs and shares, and namespace role checks. Without an ACL, only the
/// first matching class (owner, group, other) applies. Superusers bypass the checks.
public final class Permissions {
  public static final int READ = 4;
  public static final int WRITE = 2;
  public static final int EXECUTE = 1;
  public static final int ALL = 7;

  public static final int SETUID = 04000;
  public static final int SETGID = 02000;
  public static final int STICKY = 01000;
  public static final int MAX_MODE = 07777;

  static final int MAX_DEPTH = 8_192;
  private static final int GROUP_EXECUTE = 010;
  private static final int ANY_EXECUTE = 0111;

  private Permissions() {}

  /// Returns whether the caller has all the permissions in `bits`. For an inode in a snapshot or a
  /// file version, [HistoryPermissions] decides.
  public static boolean isAllowed(StateReader state, Caller caller, Inode inode, int bits) {
    return inode.id().isLive()
        ? grants(state, caller, inode, bits)
        : new HistoryPermissions(state, caller).isAllowed(inode, bits);
  }

  /// Checks the inode's own mode and ACL, and the shares that reach it.
  public static boolean grants(StateReader state, Caller caller, Inode inode, int bits) {
    return grantsInPlace(state, caller, inode, bits) || sharesGrant(state, caller, inode, bits);
  }

  private static boolean sharesGrant(StateReader state, Caller caller, Inode inode, int bits) {
    return inode.ownership().uid() != caller.uid()
        && ShareReach.of(state, caller, inode)
            .allows(caller, access(state, inode), bits, Long.MAX_VALUE);
  }

  /// Like [#grants], without shares. The exceptions to POSIX are [TreeOwnership#isHostOf] and
  /// [#isOpenRoot].
  static boolean grantsInPlace(StateReader state, Caller caller, Inode inode, int bits) {
    long acl = isOwnerOrSuperuser(caller, inode) ? 0 : inode.extras().acl();
    return grants(caller, inode.ownership(), Acls.entries(state, inode.namespace(), acl), bits)
        || isOpenRoot(inode)
        || TreeOwnership.isHostOf(state, caller, inode);
  }

  /// Returns whether this is a namespace's root whose mode nobody has set. Every writer can add
  /// entries to it, as to a sticky directory.
  private static boolean isOpenRoot(Inode inode) {
    return inode.ownership().origin() == ModeOrigin.DEFAULT && inode.id().equals(InodeId.ROOT);
  }

  static AccessControl access(StateReader state, Inode inode) {
    return new AccessControl(
        inode.ownership(), Acls.entries(state, inode.namespace(), inode.extras().acl()));
  }

  static boolean grants(Caller caller, Inode.Ownership ownership, List<Acl.Entry> acl, int bits) {
    if (caller.isRoot()) {
      return true;
    }
    if (caller.uid() == ownership.uid()) {
      return (ownership.mode() >> 6 & bits) == bits;
    }
    if (!acl.isEmpty()) {
      return AclRules.allows(caller, acl, ownership, bits);
    }
    int granted = caller.isInGroup(ownership.gid()) ? ownership.mode() >> 3 : ownership.mode();
    return (granted & bits) == bits;
  }

  /// Fails with PERMISSION_DENIED unless the caller has all the permissions in `bits`.
  public static void require(StateReader state, Caller caller, Inode inode, int bits)
      throws RejectedException {
    if (!isAllowed(state, caller, inode, bits)) {
      throw Denials.of(state, caller, inode, bits);
    }
  }

  /// Like {@link #require}, with access(2) semantics: even a superuser can execute a file only if
  /// an execute bit is set.
  public static void requireAccess(StateReader state, Caller caller, Inode inode, int bits)
      throws RejectedException {
    if ((bits & WRITE) != 0) {
      requireLive(inode.id());
    }
    boolean executable = inode.isDirectory() || (inode.ownership().mode() & ANY_EXECUTE) != 0;
    if ((bits & EXECUTE) != 0 && !executable) {
      throw Denials.denied(
          "the mode has no execute bit; the owner can set it with: skerry chmod +x");
    }
    require(state, caller, inode, bits);
  }

  /// Fails with READ_ONLY for `.snapshots` and everything in it.
  public static void requireLive(InodeId id) throws RejectedException {
    if (!id.isLive()) {
      throw new RejectedException(ErrorCode.READ_ONLY);
    }
  }

  /// Returns the caller's role throughout a namespace. A confined caller has none.
  public static NamespaceRole role(Caller caller, Namespace namespace) {
    return caller.isConfined() ? NamespaceRole.NONE : userRole(caller, namespace);
  }

  /// The namespace's original owner always has every role, which prevents a lockout.
  static NamespaceRole userRole(Caller caller, Namespace namespace) {
    if (caller.scope().isPrivileged()) {
      NamespaceRole own = caller.provisionsNamespace() ? NamespaceRole.OWNER : NamespaceRole.WRITER;
      return caller.scope().covers(namespace.name()) ? own : NamespaceRole.NONE;
    }
    if (caller.superuser() || caller.uid() == namespace.uid()) {
      return NamespaceRole.OWNER;
    }
    Roles roles = namespace.roles();
    // Mirror links merge the first administrators, so uid 0 is at home everywhere.
    NamespaceRole role =
        (caller.uid() == 0 ? roles.defaultRole() : roles.defaultRoleAt(caller.homes()))
            .max(roles.users().getOrDefault(caller.uid(), NamespaceRole.NONE));
    for (Map.Entry<Integer, NamespaceRole> group : roles.groups().entrySet()) {
      role = caller.isInGroup(group.getKey()) ? role.max(group.getValue()) : role;
    }
    return role;
  }

  /// Returns whether the caller has at least this role throughout a namespace.
  public static boolean hasRole(Caller caller, Namespace namespace, NamespaceRole needed) {
    return role(caller, namespace).includes(needed);
  }

  /// Returns whether the caller may revoke every share link into a namespace.
  public static boolean ownsLinksOf(Caller caller, Namespace namespace) {
    return caller.scope().equals(TokenScope.FULL)
        && hasRole(caller, namespace, NamespaceRole.OWNER);
  }

  public static void requireRole(Caller caller, Namespace namespace, NamespaceRole needed)
      throws RejectedException {
    if (!hasRole(caller, namespace, needed)) {
      throw Denials.ofNamespaceRole(caller, namespace, needed);
    }
  }

  /// Returns false if the caller is confined to a directory that has been deleted.
  public static boolean scopeExists(StateReader state, Caller caller, int namespace) {
    if (!caller.isConfined()) {
      return true;
    }
    var directory = new InodeId(CallerGrants.scope(state.forHistory(), caller, namespace));
    return Ancestry.of(state.forHistory(), namespace, directory, MAX_DEPTH).isPresent();
  }

  /// Requires [#scopeExists], for an operation that resolves no path.
  public static void requireScopeExists(StateReader state, Caller caller, int namespace)
      throws RejectedException {
    if (!scopeExists(state, caller, namespace)) {
      throw Denials.denied("the credential is limited to a directory that has been deleted");
    }
  }

  public static boolean isOwnerOrSuperuser(Caller caller, Inode inode) {
    return caller.isRoot() || caller.uid() == inode.ownership().uid();
  }

  public static void requireOwner(Caller caller, Inode inode) throws RejectedException {
    if (!isOwnerOrSuperuser(caller, inode)) {
      throw notPermitted(
          "only the owner, %s, or an administrator may change this"
              .formatted(caller.names().user(inode.ownership().uid())));
    }
  }

  /// Checks that the file's owner, or a superuser, may assign this user and group.
  public static void requireChown(Caller caller, Inode.Ownership current, int uid, int gid)
      throws RejectedException {
    if (!caller.isRoot() && uid != current.uid()) {
      throw notPermitted("Only an administrator may change a file's owner");
    }
    if (!caller.isRoot() && gid != current.gid() && !caller.isInGroup(gid)) {
      throw notPermitted("Only an administrator may set a group that the owner is not in");
    }
  }

  public static void requireSuperuser(Caller caller) throws RejectedException {
    if (!caller.isAdministrator()) {
      throw notPermitted(caller.principal() + " is not a cluster administrator");
    }
  }

  /// Checks that the caller may remove or replace an entry of the directory.
  public static void requireRemovable(
      StateReader state, Caller caller, Inode directory, Inode child) throws RejectedException {
    require(state, caller, directory, WRITE | EXECUTE);
    if (isProtectedBySticky(state, caller, directory, child)) {
      throw isOpenRoot(directory)
          ? Denials.of(state, caller, directory, WRITE | EXECUTE)
          : notPermitted("The directory is sticky and the entry belongs to another user");
    }
  }

  /// Returns whether [#requireRemovable] would succeed.
  public static boolean isRemovable(
      StateReader state, Caller caller, Inode directory, Inode child) {
    return isAllowed(state, caller, directory, WRITE | EXECUTE)
        && !isProtectedBySticky(state, caller, directory, child);
  }

  private static boolean isProtectedBySticky(
      StateReader state, Caller caller, Inode directory, Inode child) {
    return !isOwnerOrSuperuser(caller, child)
        && caller.uid() != directory.ownership().uid()
        && ((directory.ownership().mode() & STICKY) != 0
            || (isOpenRoot(directory) && !sharesGrant(state, caller, directory, WRITE)));
  }

  /// Clears the setuid and setgid bits after a write, unless the caller is a superuser.
  public static Inode.Ownership afterWrite(Caller caller, Inode.Ownership ownership) {
    int mode = caller.isRoot() ? ownership.mode() : withoutSetId(caller, ownership);
    return ownership.withMode(mode);
  }

  /// Clears setuid. Also clears setgid if the file is group-executable or the caller is not in its
  /// group.
  public static int withoutSetId(Caller caller, Inode.Ownership ownership) {
    int cleared = ownership.mode() & ~SETUID;
    boolean executable = (cleared & GROUP_EXECUTE) != 0;
    boolean member = caller.isRoot() || caller.isInGroup(ownership.gid());
    return executable || !member ? cleared & ~SETGID : cleared;
  }

  /// Returns the mode of a new file that inherits its directory's group. A caller outside that
  /// group cannot create a setgid executable.
  public static int modeForInheritedGroup(Caller caller, int mode, int gid) {
    int setgidExecutable = SETGID | GROUP_EXECUTE;
    boolean member = caller.isRoot() || caller.isInGroup(gid);
    return member || (mode & setgidExecutable) != setgidExecutable ? mode : mode & ~SETGID;
  }

  /// Returns the mode that chmod sets: setgid is cleared unless the caller is in the group.
  public static int modeForChmod(Caller caller, int mode, int gid) {
    int bits = mode & MAX_MODE;
    return caller.isRoot() || caller.isInGroup(gid) ? bits : bits & ~SETGID;
  }
}
