package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.load.NamespaceLoad;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.permission.AccountNames;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.TreeSurvey;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongPredicate;

/// Resolves a call's user, namespace and metadata group, and checks that this server may serve it.
public final class RequestResolver {
  private static final Duration IMPORT_TIMEOUT = Duration.ofSeconds(3);

  /// Maximum inline data per metadata group (a million files at the default limit). A server that
  /// joins the group must copy all of it.
  private static final long MAX_INLINE_BYTES = 16L << 30;

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final ImportedNamespaces importedNamespaces;
  private final NamespaceLoad load;
  private final TreeSurvey.Source surveys = new BackgroundSurveys(this::replicaOfNamespace);
  private final LongPredicate withdrawn = this::isShareWithdrawn;

  private final AccountNames names =
      new AccountNames() {
        @Override
        public String user(int uid) {
          return snapshot().userName(uid);
        }

        @Override
        public String group(int gid) {
          return snapshot().groupName(gid);
        }
      };

  public RequestResolver(
      LocalGroups groups,
      RootGroupCache rootCache,
      ImportedNamespaces importedNamespaces,
      NamespaceLoad load) {
    this.load = load;
    this.groups = groups;
    this.rootCache = rootCache;
    this.importedNamespaces = importedNamespaces;
  }

  /// A namespace and the local replica of its metadata group.
  ///
  /// @param path the requested path below the root, for error messages; empty if unknown
  public record Location(Namespace namespace, GroupReplica replica, List<String> path) {

    /// @throws RpcException `PERMISSION_DENIED` unless the caller has at least this role in the
    ///   namespace or in one of its shared directories. Path resolution checks which one.
    public void requireRoleOrShare(Caller caller, NamespaceRole needed) {
      if (!caller.grants().confers(needed) && !Permissions.hasRole(caller, namespace, needed)) {
        RejectedException denial = Denials.ofRole(caller, namespace, needed, path);
        throw RpcException.beforeDeduplication(denial.code(), denial.text());
      }
    }

    /// @throws RpcException `PERMISSION_DENIED` unless the caller has at least this role in the
    ///   namespace
    public void requireRole(Caller caller, NamespaceRole needed) {
      try {
        Permissions.requireRole(caller, namespace, needed);
      } catch (RejectedException e) {
        throw RpcException.beforeDeduplication(e.code(), String.valueOf(e.getMessage()));
      }
    }

    /// Returns the group's capacity for inline data. It never exceeds the remaining free disk
    /// space, because other metadata needs space too.
    public InlineCapacity inlineCapacity() {
      int voters = replica.voters().size();
      long bytes = Math.min(MAX_INLINE_BYTES, replica.diskSpace().freeBytes());
      return voters == 0 ? InlineCapacity.NONE : new InlineCapacity(voters / 2 + 1, bytes);
    }
  }

  public boolean isPaused(Job job) {
    return rootCache.isPaused(job);
  }

  /// Returns the identity in the current call's certificate.
  public static PeerIdentity identity() {
    return Optional.ofNullable(AuthorizationInterceptor.CALLER.get())
        .orElseThrow(() -> new RpcException(ErrorCode.UNAUTHENTICATED, "no certificate"));
  }

  /// Returns the effective caller, with uid and groups from the root group and impersonation
  /// applied.
  public Caller caller() {
    requireFreshSnapshot();
    PeerIdentity identity = identity();
    if (identity.role() == Role.WORKER) {
      if (Impersonation.CLAIM.get() != null) {
        throw new RpcException(ErrorCode.ROLE_REFUSED, "a worker cannot impersonate users");
      }
      if (find(rows -> rows.nodeIncludingRemoved(Role.WORKER, identity.name())).isEmpty()) {
        // An unregistered worker would receive keys without appearing in the node list.
        throw RpcException.retry("worker " + identity.name() + " has not registered yet");
      }
      requireNotRevoked();
      return new Caller(identity.principal(), 0, 0, List.of(), true);
    }
    if (hasNoFileAccess() && Impersonation.CLAIM.get() != null) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "operators and gateways cannot impersonate users");
    }
    User user =
        find(rows -> rows.account(identity.role(), identity.name()))
            .orElseThrow(() -> RevocationCheck.unknownAccount(identity));
    requireNotRevoked();
    boolean superuser = identity.role() == Role.ADMIN || identity.role() == Role.MIRROR;
    Caller authenticated =
        new Caller(
            identity.principal(),
            user.uid(),
            user.gid(),
            user.groups(),
            superuser,
            TokenScopeCheck.currentScope());
    if (PeerCertificate.CURRENT.get().isLink()) {
      return visitor(snapshot().withHomes(authenticated, user.uid()));
    }
    return attributed(authenticated, user);
  }

  /// Applies impersonation. A mirror keeps its rights, and only names the user whose change it
  /// repeats.
  private Caller attributed(Caller authenticated, User user) {
    Optional<Impersonation> claimed = Optional.ofNullable(Impersonation.CLAIM.get());
    Caller effective =
        claimed
            .filter(_ -> !authenticated.isMirror())
            .map(claim ->
                ImpersonationPolicy.effectiveCaller(authenticated, user, claim, snapshot()))
            .orElseGet(() -> snapshot().withHomes(authenticated, user.uid()));
    String author = effective.uid() == user.uid() ? user.name() : names.user(effective.uid());
    return effective
        .withNames(names)
        .withWithdrawals(withdrawn)
        .withAuthor(
            claimed
                .filter(_ -> authenticated.isMirror())
                .map(it -> new Author(names.user(it.uid()), Optional.empty()))
                .orElseGet(() -> new Author(author, credential().map(this::device))));
  }

  /// The rows of access tokens are not in memory, so only their IDs are recorded.
  private Author.Device device(PresentedCredential own) {
    String note =
        snapshot().credential(own.kind(), own.id()).map(it -> it.terms().note()).orElse("");
    return new Author.Device(own.kind(), own.id(), note);
  }

  /// The limits of a link come from its row, so they end with it or with its namespace's consent.
  private Caller visitor(Caller creator) {
    if (Impersonation.CLAIM.get() != null) {
      throw new RpcException(ErrorCode.ROLE_REFUSED, "a share link cannot impersonate users");
    }
    String id = credential().orElseThrow().id();
    Credential link =
        find(rows -> rows.usableLink(id, System.currentTimeMillis()))
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.UNAUTHENTICATED,
                    "the link was revoked or has expired, or its namespace forbids links"));
    return creator
        .withWithdrawals(withdrawn)
        .visitor(link.terms().scope(), new LinkScope(id, link.link().file()));
  }

  private boolean isShareWithdrawn(long id) {
    return snapshot().isShareWithdrawn(id);
  }

  /// Returns the effective caller with its shares in a namespace.
  public Caller caller(Location location) {
    return admit(caller(), location);
  }

  /// Returns a caller with its grants. The local replica may lag, so they only say whether path
  /// resolution has to look for shares.
  public Caller admit(Caller caller, Location location) {
    return caller.superuser()
        ? caller
        : location
            .replica()
            .readApplied(
                view -> caller.in(EventLoopStat.restrict(view), location.namespace(), surveys));
  }

  /// Returns whether the caller's credential, if any, covers a namespace.
  public boolean isInScope(String namespace) {
    return TokenScopeCheck.covers(namespace) && isCarried(namespace);
  }

  /// Returns the IDs of the only namespaces that the caller may access because its credential came
  /// through mirror links; empty if there is no such limit. The credential's row is more current
  /// than the certificate, but the rows of access tokens are not in memory.
  public Optional<Set<Integer>> carriedNamespaces() {
    PresentedCredential own =
        Optional.ofNullable(PeerCertificate.CURRENT.get())
            .flatMap(PeerCertificate::credential)
            .orElse(null);
    if (own == null || own.namespaces().isEmpty()) {
      return Optional.empty();
    }
    return own.kind() == CredentialKind.TOKEN
        ? own.namespaces()
        : find(rows -> rows.credential(own.kind(), own.id()))
            .map(row -> row.origin().namespaces())
            .orElse(Optional.of(Set.of()));
  }

  private boolean isCarried(String namespace) {
    return carriedNamespaces()
        .map(ids ->
            find(rows -> rows.namespace(namespace)).filter(it -> ids.contains(it.id())).isPresent())
        .orElse(true);
  }

  /// Rejects a credential from a mirror partner unless a link of this namespace carried it.
  public void requireCarried(String namespace) {
    if (!isCarried(namespace)) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "this %s comes from another site and works here only in mirrored namespaces, not in /%s"
              .formatted(credential().orElseThrow().kind().noun(), namespace));
    }
  }

  /// Returns the terms of a credential or join token that the caller creates.
  public CredentialTerms terms(String note, TokenScope scope) {
    if (!scope.namespace().isEmpty()) {
      requireCarried(scope.namespace());
    }
    return new CredentialTerms(
        note,
        scope,
        creatorId(),
        carriedNamespaces().map(CredentialOrigin::inherited).orElse(CredentialOrigin.LOCAL));
  }

  /// Returns the only namespace that the caller may access, if it is a mirror identity.
  public static Optional<String> mirrorNamespace() {
    return TokenScopeCheck.mirrorNamespace();
  }

  /// Returns the caller, which must be a mirror identity or an administrator.
  public Caller requireMirrorOrAdmin() {
    Caller caller = caller();
    return caller.isMirror() ? caller : requireAdmin();
  }

  /// Returns whether the caller is a mirror identity whose token still authorizes it to pair.
  public boolean isPairing(long nowMillis) {
    PeerIdentity identity = identity();
    return identity.role() == Role.MIRROR
        && snapshot().mirrorTokens(nowMillis).stream()
            .anyMatch(token ->
                token.name().equals(identity.name()) && token.authorizesPairing(nowMillis));
  }

  /// Rejects revoked certificates, and those of suspended accounts and of removed storage nodes and
  /// workers.
  public void requireNotRevoked() {
    PeerCertificate certificate = PeerCertificate.CURRENT.get();
    Optional<RpcException> reason =
        RevocationCheck.check(snapshot(), certificate)
            .or(() ->
                RevocationCheck.suspension(snapshot(), certificate)
                    .flatMap(_ -> RevocationCheck.suspension(linearizableSnapshot(), certificate)));
    if (reason.isPresent()) {
      throw reason.get();
    }
    // A device or session without a row could not be listed or revoked.
    Optional<PresentedCredential> own = credential().filter(PresentedCredential::isPersonal);
    if (own.isPresent()
        && find(rows -> rows.credential(own.get().kind(), own.get().id()))
            // A partner must not revive a local certificate by sending a row with its ID.
            .filter(row -> !row.origin().limited() || own.get().namespaces().isPresent())
            .isEmpty()) {
      throw own.get().isDevice()
          ? RevocationCheck.unknownDevice(identity())
          : new RpcException(ErrorCode.UNAUTHENTICATED, "the browser session has ended");
    }
  }

  /// Returns the credential that the current call's certificate names.
  public static Optional<PresentedCredential> credential() {
    return PeerCertificate.CURRENT.get().credential();
  }

  /// Returns the ID of the caller's device, or an empty string if it has none.
  public static String deviceId() {
    return credential()
        .filter(PresentedCredential::isDevice)
        .map(PresentedCredential::id)
        .orElse("");
  }

  /// Returns the ID of the credential whose revocation ends what the caller creates. Servers of
  /// 0.1.0 expect the device that signed a browser in instead of its session.
  private String creatorId() {
    RootGroupSnapshot rows = snapshot();
    String own =
        credential()
            .filter(PresentedCredential::isPersonal)
            .map(PresentedCredential::id)
            .orElse("");
    return rows.credential(CredentialKind.SESSION, own)
        .filter(_ -> rows.formatLevel() < FormatLevel.RELEASE_0_2)
        .map(session -> session.terms().createdBy())
        .orElse(own);
  }

  /// Returns the caller, rejecting the call unless it has the admin role.
  public Caller requireAdmin() {
    PeerIdentity identity = identity();
    if (identity.role() != Role.ADMIN || !TokenScopeCheck.currentScope().equals(TokenScope.FULL)) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED,
          AuthorizationInterceptor.notAdministrator(
              identity, Optional.ofNullable(PeerCertificate.CURRENT.get())));
    }
    return caller();
  }

  /// Returns the caller, rejecting the call unless it may read administrative state.
  public Caller requireAdminOrOperator() {
    return isOperator() ? caller() : requireAdmin();
  }

  /// Returns whether the caller has the read-only operator role.
  public static boolean isOperator() {
    return identity().role() == Role.OPERATOR;
  }

  private static boolean hasNoFileAccess() {
    return isOperator() || identity().role() == Role.GATEWAY;
  }

  /// Locates a namespace. Verifies that the caller has a role in it, that this server leads its
  /// metadata group, and that the group has imported it.
  public Location locate(String name) {
    return locate(name, Optional.empty(), List.of(), /* shares= */ false);
  }

  /// Like [#locate(String)], but also admits a caller who has only shares or is confined to a
  /// directory. The handler must use [#caller(Location)], and reveal nothing about files except
  /// through path resolution.
  public Location locateFiles(String name) {
    return locateFiles(name, Optional.empty(), List.of());
  }

  /// Like [#locateFiles(String)], but accepts a follower if the caller allows stale reads.
  ///
  /// @param staleness maximum age of the result; empty requires the leader
  /// @param path see [Location#path]
  public Location locateFiles(String name, Optional<Duration> staleness, List<String> path) {
    return locate(name, staleness, path, /* shares= */ true);
  }

  private Location locate(
      String requested, Optional<Duration> staleness, List<String> path, boolean shares) {
    String name = TokenScopeCheck.namespaceMeant(requested);
    TokenScopeCheck.requireNamespace(name);
    Namespace namespace =
        find(rows -> rows.namespace(name))
            .orElseThrow(() -> RpcException.notFound("unknown namespace \"" + name + "\""));
    requireCarried(name);
    // Only the leader can count all operations against a limit.
    GroupReplica replica =
        staleness.isPresent() && namespace.rates().operations() == 0
            ? replica(namespace.group())
            : leader(namespace.group());
    requireFreshSnapshot();
    Location location = new Location(namespace, replica, path);
    // Operators get here only for the usage and mirror links of a namespace, gateways for buckets.
    boolean open =
        namespace.roles().defaultRoleAt(Caller.SERVICE.homes()).includes(NamespaceRole.READER)
            && !snapshot().hasLinkedUsers()
            && TokenScopeCheck.currentScope().directory() == 0;
    if (!open && !hasNoFileAccess()) {
      if (shares) {
        location.requireRoleOrShare(caller(location), NamespaceRole.READER);
      } else {
        location.requireRole(caller(), NamespaceRole.READER);
      }
    }
    load.admit(namespace, identity().role() == Role.USER || identity().role() == Role.ADMIN);
    if (!importedNamespaces.isCached(namespace.id())) {
      EventLoopStat.requireOffEventLoop();
    }
    if (importedNamespaces.isImported(replica, namespace.id())) {
      return location;
    }
    BlockingPolicy.requireBlockingThread();
    if (!importedNamespaces.awaitImported(replica, namespace, IMPORT_TIMEOUT)) {
      throw RpcException.retry("namespace \"" + name + "\" is not ready yet");
    }
    return location;
  }

  private GroupReplica replicaOfNamespace(int id) {
    return replica(
        snapshot().namespaces().stream()
            .filter(it -> it.id() == id)
            .findFirst()
            .orElseThrow()
            .group());
  }

  /// Returns the local replica of a group. Fails with `RETRY` if the group is new and not open yet.
  public GroupReplica replica(int group) {
    Optional<GroupReplica> open = groups.group(group);
    if (open.isPresent()) {
      return open.get();
    }
    if (group < 0
        || find(rows -> Optional.of(rows.lastGroup()).filter(last -> last >= group)).isEmpty()) {
      throw RpcException.invalid("unknown metadata group " + group);
    }
    throw RpcException.retry("metadata group " + group + " is still starting on this server");
  }

  /// Returns the local replica of a group that this server leads. During a leader change, waits so
  /// that the call is either served or redirected straight to the new leader.
  ///
  /// @throws RpcException `NOT_LEADER` if this server is not the leader
  public GroupReplica leader(int group) {
    GroupReplica replica = replica(group);
    if (!replica.isLeader()) {
      // Looking up the leader takes a lock that Raft holds while it persists a vote.
      EventLoopStat.requireOffEventLoop();
    }
    if (replica.leadership().isLeaderChangePending()) {
      BlockingPolicy.requireBlockingThread();
      replica.leadership().awaitLeader();
    }
    if (!replica.isLeader()) {
      throw new RpcException(
          ErrorCode.NOT_LEADER,
          "this server is not the leader of group " + group,
          replica.leaderAddress().orElse(""));
    }
    return replica;
  }

  /// Returns the root group, which this server must lead.
  public GroupReplica root() {
    return leader(groups.root().group());
  }

  public NamespaceLoad load() {
    return load;
  }

  public LocalGroups groups() {
    return groups;
  }

  /// Returns the local snapshot of the root group, which may be stale.
  public RootGroupSnapshot snapshot() {
    Optional<RootGroupSnapshot> ready = rootCache.currentIfCached();
    if (ready.isPresent()) {
      return ready.get();
    }
    EventLoopStat.requireOffEventLoop();
    return rootCache.current();
  }

  /// Looks up a root group row. A miss is confirmed with a linearizable read.
  public <R> Optional<R> find(Function<RootGroupSnapshot, Optional<R>> lookup) {
    Optional<R> local = lookup.apply(snapshot());
    return local.isPresent() ? local : lookup.apply(linearizableSnapshot());
  }

  /// Returns a linearizable snapshot of the root group. Requires a thread that may block.
  public RootGroupSnapshot linearizableSnapshot() {
    BlockingPolicy.requireBlockingThread();
    try {
      RootGroupSnapshot rows = rootCache.readLinearizable();
      if (rows.cluster().isEmpty()) {
        throw RpcException.bootstrapping();
      }
      return rows;
    } catch (TimeoutException e) {
      throw RpcException.retry("the root group did not respond in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    } catch (ExecutionException e) {
      throw GroupCalls.unwrap(e);
    }
  }

  private void requireFreshSnapshot() {
    if (!rootCache.isFresh()) {
      throw new RpcException(
          ErrorCode.UNAVAILABLE,
          "this metadata server has lost contact with the quorum and cannot check permissions");
    }
  }
}
