package io.skerry.client.internal.namespace;

import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.PosixUser;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.cache.CacheableQuery;
import io.skerry.client.internal.cache.Delegations;
import io.skerry.client.internal.cache.Principal;
import io.skerry.client.internal.cache.SelfInvalidation;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.session.ActiveWriters;
import io.skerry.client.internal.session.HeldLocks;
import io.skerry.client.internal.session.Mutation;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.time.Backoff;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Sends metadata queries and mutations through the cache and the session, and converts failures to
/// [SkerryException].
public final class MetadataCalls {
  /// Backoff limit for allocation retries; each rejected attempt adds a Raft log entry.
  private static final long ALLOCATE_AGAIN_MILLIS = 1_500;

  private static final long NO_INODE = 0;

  private final MetadataRouter router;
  private final Sessions sessions;
  private final Optional<Delegations> delegations;
  private final Optional<Impersonation> impersonation;
  private final Principal principal;

  /// The cache, if this principal may use it. Impersonated users have not opted in to stale reads.
  private final Optional<Delegations> memory;

  /// @param delegations the metadata cache; empty if disabled
  public MetadataCalls(
      MetadataRouter router, Sessions sessions, Optional<Delegations> delegations) {
    this(router, sessions, delegations, Optional.empty());
  }

  private MetadataCalls(
      MetadataRouter router,
      Sessions sessions,
      Optional<Delegations> delegations,
      Optional<Impersonation> impersonation) {
    this.router = router;
    this.sessions = sessions;
    this.delegations = delegations;
    this.impersonation = impersonation;
    this.principal = new Principal(impersonation);
    this.memory = delegations.filter(kept -> impersonation.isEmpty() || kept.linearizable());
  }

  /// Returns a view whose file operations impersonate a user.
  public MetadataCalls actingFor(PosixUser user) {
    Impersonation other = new Impersonation(user.uid(), user.gid(), user.groups());
    return new MetadataCalls(router, sessions, delegations, Optional.of(other));
  }

  /// Runs a query that may be served from the cache.
  public <Q extends Message, R extends Message> R query(
      RemotePath path, CacheableQuery<Q, R> kind, Q request) throws SkerryException {
    if (memory.isEmpty() || path.pinned()) {
      return query(path, kind.method(), request);
    }
    try {
      return memory.get().ask(path.namespace(), principal, kind, request);
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  /// Runs a query that ignores the staleness bound, for read-modify-write callers.
  public <Q extends Message, R extends Message> R queryPresent(
      RemotePath path, CacheableQuery<Q, R> kind, Q request) throws SkerryException {
    return delegations.filter(Delegations::linearizable).isPresent()
        ? query(path, kind, request)
        : query(path, kind.method(), request);
  }

  /// Returns the time until which an external cache may serve a response of [#query]; a past time
  /// if it may not.
  public long keptUntilNanos(RemotePath path, Message request, Message response) {
    return memory.isEmpty()
        ? System.nanoTime()
        : memory.get().keptUntilNanos(path.namespace(), principal, request, response);
  }

  /// Sends an idempotent query to the leader.
  public <Q, R> R query(RemotePath path, MethodDescriptor<Q, R> method, Q request)
      throws SkerryException {
    try {
      return router.call(
          new RoutedCall<>(
              path.namespace(), method, request, false, router.deadline(), impersonation));
    } catch (CallFailedException e) {
      throw e.about(path.toString());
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
    Optional<SelfInvalidation> own = memory.flatMap(kept -> kept.changing(principal, path, method));
    Function<RequestId, Q> telling = id -> request.apply(own.map(it -> it.on(id)).orElse(id));
    Mutation<Q, R> wanted = new Mutation<>(path.namespace(), method, telling, impersonation);
    try {
      R reply = mutate(wanted, path.numbered().orElse(NO_INODE), subject);
      own.ifPresent(SelfInvalidation::decided);
      return reply;
    } catch (SkerryException e) {
      own.filter(it -> e.errorCode() == ErrorCode.ALREADY_EXISTS)
          .ifPresent(SelfInvalidation::decided);
      throw e;
    }
  }

  /// Mutates a file exactly once. Fails with LOCK_LOST if this client has lost its locks on the
  /// file.
  public <Q, R> R mutateFile(
      RemotePath path, long inode, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    Mutation<Q, R> wanted = new Mutation<>(path.namespace(), method, request, impersonation);
    return mutate(wanted, inode, path::toString);
  }

  private <Q, R> R mutate(Mutation<Q, R> wanted, long inode, Supplier<String> subject)
      throws SkerryException {
    try {
      Optional<HeldLocks.Use> locks = sessions.heldLocks().use(wanted.scope(), inode);
      try {
        return sessions.mutate(wanted, locks, session -> {});
      } finally {
        locks.ifPresent(HeldLocks.Use::close);
      }
    } catch (CallFailedException e) {
      throw e.about(subject.get());
    } finally {
      changed(wanted.scope());
    }
  }

  /// Evicts the namespace's cached responses that no delegation covers.
  public void changed(RemotePath path) {
    changed(path.namespace());
  }

  private void changed(String scope) {
    delegations.ifPresent(kept -> kept.changed(scope));
  }

  /// Returns whether a session can still commit its allocations, according to local state.
  public boolean lives(String namespace, long session) {
    return sessions.lives(namespace, session);
  }

  /// Returns the writers that session heartbeats report.
  public ActiveWriters writers() {
    return sessions.writers();
  }

  /// Fails with LOCK_LOST unless this client's locks on the file, if any, are valid.
  public void requireLocks(RemotePath path, long inode) throws SkerryException {
    sessions.requireLocks(path, inode);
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

  /// Applies a mutation that allocates chunks, retrying until the call timeout while too few
  /// storage nodes are up (ADR 0131).
  public <Q, R> R allocate(
      RemotePath path, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    Deadline deadline = router.deadline();
    Backoff pause = new Backoff(ALLOCATE_AGAIN_MILLIS);
    while (true) {
      try {
        return mutate(path, method, request);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_ENOUGH_COPIES) {
          throw e;
        }
        pause.take(deadline);
        if (deadline.isExpired() || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }

  /// Sends an idempotent request in a namespace's session, without impersonation. Opens the session
  /// if necessary.
  public <Q, R> R state(String namespace, MethodDescriptor<Q, R> method, LongFunction<Q> request)
      throws SkerryException {
    try {
      return sessions.state(namespace, method, request, Optional.empty());
    } catch (CallFailedException e) {
      throw e.about(namespace);
    }
  }

  /// Sends an idempotent query that includes the session ID.
  public <Q, R> R queryInSession(
      RemotePath path, MethodDescriptor<Q, R> method, LongFunction<Q> request)
      throws SkerryException {
    try {
      return sessions.state(path.namespace(), method, request, impersonation);
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  /// Queries the leader of the root group.
  public <Q, R> R queryCluster(MethodDescriptor<Q, R> method, Q request) throws SkerryException {
    try {
      return router.call(new RoutedCall<>("", method, request, false, router.deadline()));
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Applies a mutation to the root group exactly once, naming `subject` in errors.
  public <Q, R> R mutateCluster(
      String subject, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return sessions.mutate("", method, request);
    } catch (CallFailedException e) {
      throw e.about(subject);
    }
  }

  /// Like [#mutateCluster], but reports the server's error message unchanged.
  public <Q, R> R administer(MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    return administer("", method, request);
  }

  /// Applies an administrative mutation to a namespace's metadata group.
  public <Q, R> R administer(
      String namespace, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws SkerryException {
    try {
      return sessions.mutate(namespace, method, request);
    } catch (CallFailedException e) {
      throw e.plain();
    }
  }

  /// Returns the status of a file, from the cache if possible.
  ///
  /// @param permissions required permissions: read 4, write 2, execute 1
  public FileStatus stat(RemotePath path, LinkPolicy links, int rights) throws SkerryException {
    StatRequest request =
        StatRequest.newBuilder().setFile(path.reference(links)).setRights(rights).build();
    StatReply reply = query(path, CacheableQuery.STAT, request);
    return FileStatusMapper.status(path, reply.getAttributes());
  }

  public Sessions sessions() {
    return sessions;
  }

  /// Returns the metadata cache, if there is one and this caller may use it.
  public Optional<Delegations> cache() {
    return memory;
  }

  public Principal principal() {
    return principal;
  }
}
