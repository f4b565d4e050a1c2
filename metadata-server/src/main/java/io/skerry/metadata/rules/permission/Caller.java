package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.model.session.Session;
import io.skerry.proto.types.Role;
import java.util.List;

/// The authenticated identity behind a request, resolved from the client certificate by the RPC
/// layer.
///
/// @param principal for example "user/alice"
/// @param groups supplementary gids
/// @param superuser true for administrators, mirror identities and the service itself
/// @param scope the access token's scope as text; empty if unrestricted
/// @param grants the caller's grants in the namespace of the request
/// @param names used only for error messages
public record Caller(
    String principal,
    int uid,
    int gid,
    List<Integer> groups,
    boolean superuser,
    String scope,
    CallerGrants grants,
    AccountNames names) {
  /// The identity of internal commands, such as expiry, maintenance and cluster map imports.
  public static final Caller SERVICE = new Caller("metadata/service", 0, 0, List.of(), true);

  private static final String MIRROR_PREFIX = Role.MIRROR.label() + '/';

  public Caller {
    groups = List.copyOf(groups);
  }

  /// Creates a caller without shares.
  public Caller(
      String principal, int uid, int gid, List<Integer> groups, boolean superuser, String scope) {
    this(principal, uid, gid, groups, superuser, scope, CallerGrants.CHECKED, AccountNames.NUMERIC);
  }

  /// Creates a caller without a token scope.
  public Caller(String principal, int uid, int gid, List<Integer> groups, boolean superuser) {
    this(principal, uid, gid, groups, superuser, "");
  }

  /// Returns the owner string for this caller's sessions. It includes the scope, so that a
  /// restricted token cannot use the user's other sessions.
  public String sessionOwner() {
    return scope.isEmpty() ? principal : principal + " (" + scope + ')';
  }

  /// Extracts the principal from a [#sessionOwner] string.
  public static String principalOf(String sessionOwner) {
    int scope = sessionOwner.indexOf(" (");
    return scope < 0 ? sessionOwner : sessionOwner.substring(0, scope);
  }

  /// Returns whether this is a mirror identity, which is a superuser only for files. The RPC layer
  /// confines it to its namespace.
  public boolean isMirror() {
    return principal.startsWith(MIRROR_PREFIX);
  }

  /// Returns whether the caller's privileges extend beyond file permissions.
  public boolean isAdministrator() {
    return superuser && !isMirror();
  }

  public boolean owns(Session session) {
    return session.principal().equals(sessionOwner());
  }

  public boolean isInGroup(int group) {
    return gid == group || groups.contains(group);
  }

  /// Returns whether the caller is this user or a member of this user group.
  public boolean is(Share.Grantee grantee) {
    return grantee.tag() == Acl.Tag.USER ? uid == grantee.id() : isInGroup(grantee.id());
  }

  /// Returns this caller with the grants that it has in a namespace.
  public Caller in(Namespace namespace) {
    return new Caller(
        principal, uid, gid, groups, superuser, scope, CallerGrants.of(this, namespace), names);
  }

  public Caller withNames(AccountNames changed) {
    return new Caller(principal, uid, gid, groups, superuser, scope, grants, changed);
  }
}
