package io.skerry.client.internal.namespace;

import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.PosixUser;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.cache.Delegations;
import io.skerry.client.internal.cache.Principal;
import io.skerry.client.internal.cache.SelfInvalidation;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.session.HeldLocks;
import io.skerry.client.internal.session.Mutation;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.session.UnresolvedMutation;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.internal.time.OutageMonitor;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.auth.Impersonation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Sends metadata queries and mutations through the cache and the session, and converts failures to
/// [SkerryException].
public final class MetadataCalls {
  /// Backoff limit for allocation retries; each rejected attempt adds a Raft log entry.
  private static final long ALLOCATE_BACKOFF_MILLIS = 1_500;

  private static final long NO_INODE = 0;

  private final MetadataRouter router;
  private final Sessions sessions;
  private final Optional<Delegations> delegations;
  private final Optional<Impersonation> impersonation;
  private final Principal principal;
  private final Optional<UnresolvedMutation> unresolved;

  /// The write delegation whose changes this view commits, or 0.
  private final long writeDelegation;

  /// The cache, if this principal may use it. Impersonated users have not opted in to stale reads.
  private final Optional<Delegations> readCache;

  /// @param delegations the metadata cache; empty if disabled
  public MetadataCalls(
      MetadataRouter router, Sessions sessions, Optional<Delegations> delegations) {
    this.router = router;
    this.sessions = sessions;
    this.delegations = delegations;
    this.unresolved = Optional.empty();
    this.writeDelegation = 0;
    this.impersonation = Optional.empty();
    this.principal = new Principal(impersonation);
    this.readCache = delegations;
  }

  private MetadataCalls(
      MetadataCalls base,
      Optional<Impersonation> impersonation,
      Optional<UnresolvedMutation> unresolved,
      long writeDelegation) {
    this.router = base.router;
    this.sessions = base.sessions;
    this.delegations = base.delegations;
    this.unresolved = unresolved;
    this.writeDelegation = writeDelegation;
    this.impersonation = impersonation;
    this.principal = new Principal(impersonation);
    this.readCache = delegations.filter(cache -> impersonation.isEmpty() || cache.isLinearizable());
  }

  /// Returns a view whose file operations impersonate a user.
  public MetadataCalls impersonate(PosixUser user) {
    Impersonation other = new Impersonation(user.uid(), user.gid(), user.groups());
    return new MetadataCalls(this, Optional.of(other), unresolved, writeDelegation);
  }

  /// Returns a view in which repeating a file mutation that timed out continues the same request.
  public MetadataCalls resumable(UnresolvedMutation holder) {
    return new MetadataCalls(this, impersonation, Optional.of(holder), writeDelegation);
  }

  /// Returns a view whose mutations name a write delegation and never time out.
  public MetadataCalls flushing(long delegation) {
    return new MetadataCalls(this, impersonation, unresolved, delegation);
  }

  public MetadataRouter router() {
    return router;
  }

  /// Runs a query that may be served from the cache.
  public <Q extends Message, R extends Message> R query(
      RemotePath path, CacheableQuery<Q, R> kind, Q request) throws SkerryException {
    if (readCache.isEmpty() || path.isPinned()) {
      return query(path, kind.method(), request);
    }
    try {
      return readCache.get().query(path.namespace(), principal, kind, request);
    } catch (CallFailedException e) {
      throw e.forPath(path.toString());
    }
  }

  /// Runs a query that ignores the staleness bound, for read-modify-write callers.
  public <Q extends Message, R extends Message> R queryLinearizable(
      RemotePath path, CacheableQuery<Q, R> kind, Q request) throws SkerryException {
    return delegations.filter(Delegations::isLinearizable).isPresent()
        ? query(path, kind, request)
        : query(path, kind.method(), request);
  }

  /// Returns the time until which an external cache may serve a response of [#query]; a past time
  /// if it may not.
  public long leasedUntilNanos(RemotePath path, Message request, Message response) {
    return readCache.isEmpty()
        ? System.nanoTime()
        : readCache.get().leasedUntilNanos(path.namespace(), principal, request, response);
  }

  /// Sends an idempotent query to the leader.
  public <Q, R> R query(RemotePath path, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      return router.call(
          new RoutedCall<>(
              path.namespace(), method, request, false, router.deadline(), impersonation));
    } catch (CallFailedException e) {
      throw e.forPath(path.toString());
    }
  }

  /// Applies a mutation exactly once.
  ///
  /// @param subject the prefix for error messages
  public <Q, R> R mutate(
      RemotePath path,
      Supplier<String> subject,
      MethodDescriptor<Q, R> method,
      Function<RequestId, Q> request)
      throws SkerryException {
    Optional<SelfInvalidation> invalidation =
        readCache.flatMap(cache -> cache.beforeMutation(principal, path, method));
    Function<RequestId, Q> annotated =
        id ->
            request.apply(withWriteDelegation(invalidation.map(it -> it.attachTo(id)).orElse(id)));
    Mutation<Q, R> mutation =
        new Mutation<>(path.namespace(), method, annotated, impersonation, unresolved);
    try {
      R reply = mutate(mutation, path.inodeId().orElse(NO_INODE), subject);
      invalidation.ifPresent(SelfInvalidation::complete);
      return reply;
    } catch (SkerryException e) {
      invalidation
          .filter(it -> e.errorCode() == ErrorCode.ALREADY_EXISTS)
          .ifPresent(SelfInvalidation::complete);
      throw e;
    }
  }

  private RequestId withWriteDelegation(RequestId id) {
    return writeDelegation == 0 ? id : id.toBuilder().setWriteDelegation(writeDelegation).build();
  }

  /// Mutates a file exactly once. Fails with LOCK_LOST if this client has lost its locks on the
  /// file.
  public <Q, R> R mutateFile(
      RemotePath path, long inode, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    Mutation<Q, R> mutation =
        new Mutation<>(path.namespace(), method, request, impersonation, unresolved);
    return mutate(mutation, inode, path::toString);
  }

  private <Q, R> R mutate(Mutation<Q, R> mutation, long inode, Supplier<String> subject)
      throws SkerryException {
    try {
      Optional<HeldLocks.Pin> locks = sessions.heldLocks().pinIfLocked(mutation.scope(), inode);
      try {
        Deadline deadline = writeDelegation == 0 ? router.deadline() : MetadataRouter.noDeadline();
        return sessions.mutate(mutation, locks, session -> {}, deadline);
      } finally {
        locks.ifPresent(HeldLocks.Pin::close);
      }
    } catch (CallFailedException e) {
      throw e.forPath(subject.get());
    } finally {
      invalidateUndelegated(mutation.scope());
    }
  }

  /// Evicts the namespace's cached responses that no delegation covers.
  public void invalidateUndelegated(String scope) {
    delegations.ifPresent(cache -> cache.afterMutation(scope));
  }

  public Optional<Impersonation> impersonation() {
    return impersonation;
  }

  /// Applies a mutation exactly once, naming `path` in errors.
  public <Q, R> R mutate(
      RemotePath path, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    return mutate(path, path::toString, method, request);
  }

  /// Applies a mutation exactly once and returns the resulting status of `path`.
  public <Q> FileStatus mutateToStatus(
      RemotePath path, MethodDescriptor<Q, StatReply> method, Function<RequestId, Q> request)
      throws SkerryException {
    return FileStatusMapper.status(path, mutate(path, method, request).getAttributes());
  }

  /// Applies a mutation that allocates chunks, retrying until the call timeout while too few
  /// storage nodes are up (ADR 0011).
  public <Q, R> R allocate(
      RemotePath path, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    Deadline deadline = router.deadline();
    Backoff backoff = new Backoff(ALLOCATE_BACKOFF_MILLIS);
    try (OutageMonitor.Wait wait = router.outages().begin(OutageMonitor.Servers.STORAGE)) {
      while (true) {
        try {
          R reply = mutate(path, method, request);
          wait.onResponse();
          return reply;
        } catch (SkerryException e) {
          if (e.errorCode() != ErrorCode.NOT_ENOUGH_REPLICAS) {
            throw e;
          }
          backoff.sleep(deadline);
          if (deadline.isExpired() || Thread.currentThread().isInterrupted()) {
            throw e;
          }
          wait.onRetry(String.valueOf(e.getMessage()));
        }
      }
    }
  }

  /// Sends an idempotent request in a namespace's session, without impersonation. Opens the session
  /// if necessary.
  public <Q, R> R callInSession(
      String namespace, MethodDescriptor<Q, R> method, LongFunction<Q> request)
      throws SkerryException {
    try {
      return sessions.callInSession(namespace, method, request, Optional.empty());
    } catch (CallFailedException e) {
      throw e.forPath(namespace);
    }
  }

  /// Sends an idempotent query that includes the session ID.
  public <Q, R> R queryInSession(
      RemotePath path, MethodDescriptor<Q, R> method, LongFunction<Q> request)
      throws SkerryException {
    try {
      return sessions.callInSession(path.namespace(), method, request, impersonation);
    } catch (CallFailedException e) {
      throw e.forPath(path.toString());
    }
  }

  /// Queries the leader of the root group.
  public <Q, R> R queryCluster(MethodDescriptor<Q, R> method, Q request) throws SkerryException {
    return queryGroup("", method, request);
  }

  /// Queries the leader of a scope's metadata group.
  public <Q, R> R queryGroup(String scope, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      return router.query(scope, method, request, router.deadline());
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Applies a mutation to the root group exactly once, naming `subject` in errors.
  public <Q, R> R mutateCluster(
      String subject, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return sessions.mutate("", method, request);
    } catch (CallFailedException e) {
      throw e.forPath(subject);
    }
  }

  /// Like [#mutateCluster], but reports the server's error message unchanged.
  public <Q, R> R administer(MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    return administer("", method, request);
  }

  /// Applies an administrative mutation to a scope's metadata group.
  public <Q, R> R administer(
      String scope, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return sessions.mutate(scope, method, request);
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Applies an administrative mutation that needs no session, because repeating it is harmless.
  public <Q, R> R administerIdempotent(String scope, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      return router.call(
          new RoutedCall<>(scope, method, request, /* mutation= */ true, router.deadline()));
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }

  /// Returns the status of a file, from the cache if possible.
  ///
  /// @param permissions required permissions: read 4, write 2, execute 1
  public FileStatus stat(RemotePath path, LinkPolicy links, int permissions)
      throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder()
            .setFile(path.reference(links))
            .setRequiredPermissions(permissions)
            .build();
    StatReply reply = query(path, CacheableQuery.STAT, request);
    return FileStatusMapper.status(path, reply.getAttributes());
  }

  public Sessions sessions() {
    return sessions;
  }

  /// Switches to new credentials now instead of at the next poll.
  public void refreshCredentials() {
    router.tryRenewCertificate(router.deadline());
  }

  /// Returns the metadata cache, if there is one and this caller may use it.
  public Optional<Delegations> cache() {
    return readCache;
  }

  public Principal principal() {
    return principal;
  }

  /// Asks all metadata servers for their state.
  public QuorumReport probeQuorum(Duration timeout) throws SkerryException {
    try {
      return router.probeQuorum(timeout);
    } catch (CallFailedException e) {
      throw e.withoutPath();
    }
  }
}
