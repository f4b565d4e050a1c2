package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/// The authenticated identity behind a request, resolved from the client certificate by the RPC
/// layer.
///
/// @param principal for example "user/alice"
/// @param groups supplementary gids
/// @param superuser true for administrators, mirror identities and the service itself, unless the
///   scope is restricted
/// @param scope the restrictions of the caller's credential
/// @param grants the caller's grants in the namespace of the request
/// @param names used only for error messages
/// @param withdrawn tells the IDs of the shares that have been removed, wherever an inode has them
/// @param link present if the caller is the visitor of a share link that the user created
/// @param homes the clusters at which the user is at home; see [Roles#audience]
/// @param author what the change feed records about the caller
@RecordBuilder
public record Caller(
    String principal,
    int uid,
    int gid,
    List<Integer> groups,
    boolean superuser,
    TokenScope scope,
    CallerGrants grants,
    AccountNames names,
    LongPredicate withdrawn,
    Optional<LinkScope> link,
    Set<String> homes,
    Author author)
    implements CallerBuilder.With {

  /// The identity of internal commands, such as expiry, maintenance and cluster map imports.
  public static final Caller SERVICE = new Caller("metadata/service", 0, 0, List.of(), true);

  private static final String MIRROR_PREFIX = Role.MIRROR.label() + '/';
  private static final String WORKER_PREFIX = Role.WORKER.label() + '/';

  public Caller {
    groups = List.copyOf(groups);
    superuser &= scope.equals(TokenScope.FULL);
  }

  /// Creates a caller without shares. If it is confined, it reaches no file before [#in].
  public Caller(
      String principal,
      int uid,
      int gid,
      List<Integer> groups,
      boolean superuser,
      TokenScope scope) {
    this(
        principal,
        uid,
        gid,
        groups,
        superuser,
        scope,
        scope.directory() == 0 ? CallerGrants.CHECKED : CallerGrants.NONE,
        AccountNames.NUMERIC,
        _ -> false,
        Optional.empty(),
        Collections.singleton(Roles.LOCAL),
        Author.UNKNOWN);
  }

  /// Creates a caller without a token scope.
  public Caller(String principal, int uid, int gid, List<Integer> groups, boolean superuser) {
    this(principal, uid, gid, groups, superuser, TokenScope.FULL);
  }

  /// Returns a user without privileges, to find out which role the user has.
  ///
  /// @param root the state of the root group
  public static Caller of(StateReader root, User user) {
    Caller caller = new Caller(user.name(), user.uid(), user.gid(), user.groups(), false);
    return root.get(LinkedAccount.key(false, user.uid()))
        .map(it -> caller.withHomes(it.keys(), root.clusterIdentity().cluster()))
        .orElse(caller);
  }

  /// Returns the owner string for this caller's sessions and file handles. It includes the scope,
  /// so that a restricted token cannot use those of the user's other credentials. The links of a
  /// user have a [#principalOf] of their own, so that visitors do not count toward the user's
  /// limits.
  public String sessionOwner() {
    if (link.isPresent()) {
      return principal + " links (" + link.get().id() + ')';
    }
    return scope.equals(TokenScope.FULL)
        ? principal
        : principal + " (" + String.join("/", scope.parts()) + ')';
  }

  /// Extracts the principal from a [#sessionOwner] string.
  public static String principalOf(String sessionOwner) {
    int scope = sessionOwner.indexOf(" (");
    return scope < 0 ? sessionOwner : sessionOwner.substring(0, scope);
  }

  /// Extracts the scope from a [#sessionOwner] string.
  public static TokenScope scopeOf(String sessionOwner) {
    int start = sessionOwner.indexOf(" (");
    return start < 0
        ? TokenScope.FULL
        : TokenScope.of(
            List.of(sessionOwner.substring(start + 2, sessionOwner.length() - 1).split("/", -1)));
  }

  /// Returns whether the caller's credential is limited to one directory tree.
  public boolean isConfined() {
    return scope.directory() != 0;
  }

  /// Returns whether the caller has the file permissions of root. Unlike [#superuser], this says
  /// nothing about which files the caller can reach.
  public boolean isRoot() {
    return superuser || (uid == 0 && scope.isPrivileged());
  }

  /// Returns whether the caller provisions the volumes of a whole namespace (ADR 0064).
  public boolean provisionsNamespace() {
    return scope.privilege() == TokenScope.Privilege.PROVISIONER && !isConfined();
  }

  /// Returns whether this is a mirror identity, which is a superuser only for files. The RPC layer
  /// confines it to its namespace.
  public boolean isMirror() {
    return principal.startsWith(MIRROR_PREFIX);
  }

  /// Returns whether rate limits and reservations apply. They would keep workers from restoring
  /// redundancy, and mirrors from keeping their recovery point.
  public boolean isLimited() {
    return !isMirror() && !principal.startsWith(WORKER_PREFIX);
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

  /// Returns the user and the user groups that a share can name to admit the caller.
  public List<Share.Grantee> grantees() {
    List<Share.Grantee> all =
        new ArrayList<>(List.of(Share.Grantee.user(uid), Share.Grantee.group(gid)));
    groups.stream().filter(it -> it != gid).forEach(it -> all.add(Share.Grantee.group(it)));
    return all;
  }

  /// Returns what remains of an inode's shares after the recorded withdrawals.
  public List<Grant> active(List<Grant> stored) {
    if (stored.isEmpty()) {
      return stored;
    }
    List<Grant> remaining = new ArrayList<>(stored.size());
    stored.forEach(it -> it.without(withdrawn).ifPresent(remaining::add));
    return remaining;
  }

  /// Returns this caller with the grants that it has in a namespace.
  ///
  /// @param state the namespace's metadata group
  public Caller in(StateReader state, Namespace namespace) {
    return in(state, namespace, TreeSurvey.Source.NONE);
  }

  /// Like [#in(StateReader, Namespace)], for a caller whose commands may involve large trees.
  public Caller in(StateReader state, Namespace namespace, TreeSurvey.Source surveys) {
    return withGrants(CallerGrants.of(state, this, namespace, surveys));
  }

  /// Returns this caller's user with the same roles and shares, but outside the directory too.
  public Caller unconfined() {

    return with().scope(TokenScope.FULL).grants(grants.unconfined()).link(Optional.empty()).build();
  }

  /// Returns the cause of this caller's change.
  ///
  /// @param undoes see [FeedBatch.Cause#undoes]
  public FeedBatch.Cause cause(long undoes) {
    return new FeedBatch.Cause(principal, author, undoes);
  }

  public Caller withWithdrawals(LongPredicate changed) {
    return withWithdrawn(changed);
  }

  /// @param keys the identities of the caller's account
  /// @param cluster the ID of this cluster
  public Caller withHomes(List<AccountKey> keys, String cluster) {
    Set<String> changed =
        keys.stream()
            .map(it -> it.home().equals(cluster) ? Roles.LOCAL : it.home())
            .collect(Collectors.toUnmodifiableSet());
    return with().homes(changed).build();
  }

  /// Returns the caller's user with a restricted credential, which is never a superuser.
  public Caller withoutPrivileges(TokenScope limits) {
    return with()
        .superuser(false)
        .scope(limits)
        .grants(CallerGrants.NONE)
        .link(Optional.empty())
        .build();
  }

  /// Returns the visitor of a link that this caller's user created.
  ///
  /// @param limits the link's scope, which names a directory
  public Caller visitor(TokenScope limits, LinkScope through) {
    return with()
        .superuser(false)
        .scope(limits)
        .grants(CallerGrants.NONE)
        .link(Optional.of(through))
        .build();
  }
}
