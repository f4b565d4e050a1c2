package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.Session;
import java.util.List;

/// Who asks, as the service knows them: resolved from the certificate by the `rpc` room.
///
/// @param principal "user/alice"
/// @param groups supplementary group ids
/// @param superuser role admin, or the service itself
/// @param scope what his access token is limited to, in words; empty if nothing limits him
public record Caller(
    String principal, int uid, int gid, List<Integer> groups, boolean superuser, String scope) {
  /// The service itself: expiry, maintenance, adoption.
  public static final Caller SERVICE = new Caller("metadata/service", 0, 0, List.of(), true);

  public Caller {
    groups = List.copyOf(groups);
  }

  /// One whom no token limits.
  public Caller(String principal, int uid, int gid, List<Integer> groups, boolean superuser) {
    this(principal, uid, gid, groups, superuser, "");
  }

  /// Whose his sessions are: a token that may do little must not reach the others of its user.
  public String sessionOwner() {
    return scope.isEmpty() ? principal : principal + " (" + scope + ')';
  }

  /// The principal in what [#sessionOwner] has given.
  public static String principalOf(String sessionOwner) {
    int scope = sessionOwner.indexOf(" (");
    return scope < 0 ? sessionOwner : sessionOwner.substring(0, scope);
  }

  /// Whether he may use a session.
  public boolean owns(Session session) {
    return session.principal().equals(sessionOwner());
  }

  public boolean in(int group) {
    return gid == group || groups.contains(group);
  }
}
