package io.skerry.client.internal.session;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.time.SharedThreads;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.rpc.EndSessionRequest;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RenewSessionReply;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.auth.Impersonation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/// Manages a client's sessions, one per scope (a namespace or a metadata group). They are opened on
/// first use and renewed until the client closes. Thread-safe.
public final class Sessions implements AutoCloseable {
  private static final long END_TIMEOUT_MILLIS = 1_000;
  private static final int RENEWALS_IN_LEASE = 3;

  /// Further renewals are queued, at most one per session.
  private static final int MAX_CONCURRENT_RENEWALS = 64;

  /// A prefix that no namespace name can have.
  private static final String GROUP_PREFIX = "#";

  private final MetadataRouter router;
  private final boolean delegations;
  private final HeldLocks heldLocks = new HeldLocks();
  private final ActiveWriters writers = new ActiveWriters();
  private final Map<String, Session> live = new ConcurrentHashMap<>();
  private final Map<String, Lock> openLocks = new ConcurrentHashMap<>();
  private Optional<ScheduledExecutorService> renewer;

  /// A pool, so that an unresponsive metadata group does not delay other renewals.
  private final ExecutorService renewals;

  private final boolean ownsThreads;

  private boolean closed;
  private volatile long mirrorFence;

  /// @param delegations whether the client caches metadata
  public Sessions(MetadataRouter router, boolean delegations) {
    this(router, delegations, Optional.empty());
  }

  /// @param shared empty to use threads of its own
  public Sessions(MetadataRouter router, boolean delegations, Optional<SharedThreads> shared) {
    this.ownsThreads = shared.isEmpty();
    this.renewer = shared.map(SharedThreads::timer);
    this.renewals =
        shared
            .map(SharedThreads::workers)
            .orElseGet(
                () -> Timers.newPool("skerry-renewal", MAX_CONCURRENT_RENEWALS, Integer.MAX_VALUE));
    this.router = router;
    this.delegations = delegations;
  }

  /// Returns the scope that addresses a metadata group directly, as workers do.
  public static String scope(int group) {
    return GROUP_PREFIX + group;
  }

  private OpenSessionRequest openRequest(String scope) {
    OpenSessionRequest.Builder request =
        OpenSessionRequest.newBuilder().setDelegations(delegations);
    return scope.startsWith(GROUP_PREFIX)
        ? request.setGroup(Integer.parseInt(scope.substring(GROUP_PREFIX.length()))).build()
        : request.setNamespace(scope).build();
  }

  /// Applies a mutation exactly once, or fails with OUTCOME_UNKNOWN.
  public <Q, R> R mutate(
      String scope, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws CallFailedException {
    var mutation = new Mutation<>(scope, method, request, Optional.empty());
    return mutate(mutation, Optional.empty(), session -> {});
  }

  /// @param locks the locks that the mutation relies on; it fails with LOCK_LOST if they are lost
  /// @param onAttempt receives the session of each attempt
  public <Q, R> R mutate(
      Mutation<Q, R> mutation, Optional<HeldLocks.Pin> locks, Consumer<Session> onAttempt)
      throws CallFailedException {
    return mutate(mutation, locks, onAttempt, router.deadline());
  }

  /// Like the other `mutate` methods, with a deadline in place of the call timeout.
  public <Q, R> R mutate(
      Mutation<Q, R> mutation,
      Optional<HeldLocks.Pin> locks,
      Consumer<Session> onAttempt,
      Deadline deadline)
      throws CallFailedException {
    Optional<HeldLocks.FencingToken> token = locks.flatMap(HeldLocks.Pin::token);
    if (mutation.unresolved().filter(UnresolvedMutation::isPresent).isPresent()) {
      return mutation.unresolved().orElseThrow().resolve(mutation.method(), deadline);
    }
    while (true) {
      if (token.filter(it -> live.get(mutation.scope()) != it.session()).isPresent()) {
        locks.ifPresent(HeldLocks.Pin::markLost);
        throw HeldLocks.lostFailure();
      }
      Session session =
          token.isPresent() ? token.get().session() : session(mutation.scope(), deadline);
      // Confirm the session after a suspend: in an expired one, the outcome might never be known.
      if (!session.isLeaseSafe() && !confirm(session, deadline)) {
        continue;
      }
      try {
        onAttempt.accept(session);
        return send(
            mutation, session, token.map(HeldLocks.FencingToken::number).orElse(0L), deadline);
      } catch (CallFailedException e) {
        if (e.code() == ErrorCode.LOCK_LOST) {
          locks.ifPresent(HeldLocks.Pin::markLost);
        }
        if (e.code() == ErrorCode.SESSION_LOST) {
          markLost(session);
        }
        if (e.code() != ErrorCode.SESSION_LOST && e.code() != ErrorCode.LOCK_LOST) {
          throw e;
        }
        if (e.mayHaveRun()) {
          throw outcomeUnknown(e);
        }
        if (e.code() == ErrorCode.LOCK_LOST || deadline.isExpired()) {
          throw e;
        }
      }
    }
  }

  private <Q, R> R send(
      Mutation<Q, R> mutation, Session session, long fencingToken, Deadline deadline)
      throws CallFailedException {
    // The request may have to wait for earlier ones, which a rate limit can delay indefinitely.
    long throttled = router.throttledAttempts();
    RequestId id =
        session.begin().toBuilder()
            .setMirrorFence(mirrorFence)
            .setFencingToken(fencingToken)
            .build();
    boolean deferred = false;
    try {
      var call =
          new RoutedCall<>(
              mutation.scope(),
              mutation.method(),
              mutation.request().apply(id),
              /* mutation= */ true,
              router.throttledAttempts() == throttled ? deadline : router.extend(deadline),
              mutation.impersonation());
      try {
        return router.call(call);
      } catch (CallFailedException e) {
        deferred = e.isTimeout() && e.mayHaveRun() && mutation.unresolved().isPresent();
        if (deferred) {
          mutation.unresolved().orElseThrow().set(router, session, id, call);
        }
        throw e;
      }
    } finally {
      if (!deferred) {
        session.complete(id);
      }
    }
  }

  /// The server discards recorded outcomes when their session ends.
  static CallFailedException outcomeUnknown(CallFailedException cause) {
    return new CallFailedException(
        ErrorCode.OUTCOME_UNKNOWN,
        "the session ended before a response arrived; the change may or may not have been applied",
        true,
        cause);
  }

  /// Returns the number that identifies this client as the holder of mirror fences. All later
  /// mutations carry it, in any session.
  public synchronized long mirrorFence() {
    while (mirrorFence == 0) {
      mirrorFence = UUID.randomUUID().getLeastSignificantBits();
    }
    return mirrorFence;
  }

  /// Returns whether no session is open, as in a client that has only read.
  public boolean isEmpty() {
    return live.isEmpty();
  }

  public HeldLocks heldLocks() {
    return heldLocks;
  }

  public ActiveWriters writers() {
    return writers;
  }

  public Duration callTimeout() {
    return router.callTimeout();
  }

  /// Fails with LOCK_LOST unless this client's locks on the file, if any, are valid. Renews the
  /// session first if half its lease has elapsed.
  public void requireLocks(RemotePath path, long inode) throws SkerryException {
    try {
      Optional<HeldLocks.Pin> locks = heldLocks.pinIfLocked(path.namespace(), inode);
      if (locks.isPresent()) {
        try (HeldLocks.Pin pin = locks.get()) {
          requireSafeLease(pin);
        }
      }
    } catch (CallFailedException e) {
      throw e.forPath(path.toString());
    }
  }

  private void requireSafeLease(HeldLocks.Pin pin) throws CallFailedException {
    if (pin.token().isPresent() && !isValid(pin.token().get())) {
      pin.markLost();
      throw HeldLocks.lostFailure();
    }
  }

  /// Returns whether a token's locks are held. Renews the session first if half its lease has
  /// elapsed.
  public boolean isValid(HeldLocks.FencingToken token) throws CallFailedException {
    return (token.session().isLeaseSafe() || confirm(token.session(), router.deadline()))
        && !token.isLost();
  }

  private boolean confirm(Session session, Deadline deadline) throws CallFailedException {
    if (session.isEnded()) {
      return false;
    }
    try {
      callRenew(session, deadline);
      return true;
    } catch (CallFailedException e) {
      if (e.code() != ErrorCode.SESSION_LOST) {
        // Regardless of the renewal's outcome, the caller's mutation was not sent.
        throw new CallFailedException(e.code(), String.valueOf(e.getMessage()), false, e);
      }
      markLost(session);
      return false;
    }
  }

  /// Sends a request that carries the session ID but changes no durable state. Reopens a lost
  /// session.
  public <Q, R> R callInSession(
      String scope,
      MethodDescriptor<Q, R> method,
      LongFunction<Q> request,
      Optional<Impersonation> impersonation)
      throws CallFailedException {
    Deadline deadline = router.deadline();
    while (true) {
      Session session = session(scope, deadline);
      try {
        Q message = request.apply(session.id());
        return router.call(
            new RoutedCall<>(
                scope, method, message, /* mutation= */ false, deadline, impersonation));
      } catch (CallFailedException e) {
        if (e.code() != ErrorCode.SESSION_LOST || deadline.isExpired()) {
          throw e;
        }
        markLost(session);
      }
    }
  }

  /// Returns whether a session is current and was renewed recently.
  public boolean isAlive(String scope, long id) {
    Session existing = live.get(scope);
    return existing != null && existing.id() == id && existing.isLeaseSafe();
  }

  /// Returns the session of a scope, opening it if necessary.
  public Session current(String scope) throws CallFailedException {
    return session(scope, router.deadline());
  }

  /// Discards a session that has ended on the server.
  public void markLost(Session session) {
    session.end();
    live.remove(session.scope(), session);
    heldLocks.markExpired();
  }

  private Session session(String scope, Deadline deadline) throws CallFailedException {
    Session existing = live.get(scope);
    if (existing != null) {
      return existing;
    }
    Lock openLock = openLocks.computeIfAbsent(scope, any -> new ReentrantLock());
    router.lockWithDeadline(openLock, deadline);
    try {
      Session other = live.get(scope);
      if (other != null) {
        return other;
      }
      long requestedAt = SuspendAwareClock.nanos();
      // A retry may open a duplicate session, which owns nothing and expires.
      OpenSessionReply reply =
          router.query(
              scope, SessionServiceGrpc.getOpenSessionMethod(), openRequest(scope), deadline);
      router.updateServers(reply.getServers());
      Session opened = new Session(scope, reply, requestedAt, SuspendAwareClock::nanos);
      live.put(scope, opened);
      keepAlive(opened, requestedAt);
      return opened;
    } finally {
      openLock.unlock();
    }
  }

  /// @param sinceNanos start of the last renewal, so that a slow one is followed immediately
  private synchronized void keepAlive(Session session, long sinceNanos) {
    if (closed || session.isEnded()) {
      return;
    }
    if (renewer.isEmpty()) {
      renewer = Optional.of(Timers.newScheduler("skerry-sessions"));
    }
    long elapsed = TimeUnit.NANOSECONDS.toMillis(SuspendAwareClock.nanos() - sinceNanos);
    long delay = Math.max(1, session.leaseMillis() / RENEWALS_IN_LEASE - elapsed);
    Runnable task = () -> Timers.executeOrRunInline(renewals, () -> renew(session));
    var unused = renewer.get().schedule(task, delay, TimeUnit.MILLISECONDS);
  }

  private void renew(Session session) {
    if (live.get(session.scope()) != session) {
      return;
    }
    long startNanos = SuspendAwareClock.nanos();
    try {
      if (!session.canSkipRenewal() || !writers.uncommitted(session.scope()).isEmpty()) {
        callRenew(session, Deadline.after(session.leaseMillis(), TimeUnit.MILLISECONDS));
        session.resendDeferred(
            Deadline.after(session.leaseMillis() / RENEWALS_IN_LEASE, TimeUnit.MILLISECONDS));
      }
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.SESSION_LOST) {
        // The next mutation opens a new session; commits of this one's chunks will be rejected.
        markLost(session);
      }
    } catch (IllegalStateException e) {
      // The channels were closed during the renewal.
    } finally {
      keepAlive(session, startNanos);
    }
  }

  private void callRenew(Session session, Deadline deadline) throws CallFailedException {
    long sent = SuspendAwareClock.nanos();
    RenewSessionReply reply =
        router.query(
            session.scope(),
            SessionServiceGrpc.getRenewSessionMethod(),
            RenewSessionRequest.newBuilder()
                .setIdle(session.isIdle(sent))
                .addAllUncommitted(writers.uncommitted(session.scope()))
                .setGroup(session.group())
                .setSession(session.id())
                .build(),
            deadline);
    session.recordFencing(reply.getFencedThrough());
    heldLocks.markExpired();
    session.recordRenewal(sent, reply.getIdleMillis());
  }

  /// Ends a scope's session, if any. If the server does not respond in time, the session expires.
  public void end(String scope) {
    Session session = live.remove(scope);
    if (session != null) {
      markLost(session);
      boolean unused = end(session, Deadline.after(END_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  /// Discards a scope's session at once, and returns a task that ends it on the server.
  public Runnable abandon(String scope) {
    Optional<Session> session = Optional.ofNullable(live.get(scope));
    session.ifPresent(this::markLost);
    return () ->
        session.ifPresent(it -> end(it, Deadline.after(END_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)));
  }

  /// Spends up to one second ending sessions; the rest expire.
  @Override
  public void close() {
    List<Session> ending;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      heldLocks.close();
      if (ownsThreads) {
        renewer.ifPresent(ScheduledExecutorService::shutdownNow);
        renewals.shutdownNow();
      }
      ending = List.copyOf(live.values());
      live.clear();
    }
    Deadline deadline = Deadline.after(END_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    for (Session session : ending) {
      if (!end(session, deadline)) {
        return;
      }
    }
  }

  private boolean end(Session session, Deadline deadline) {
    try {
      var request =
          EndSessionRequest.newBuilder().setGroup(session.group()).setSession(session.id()).build();
      router.queryUnguarded(
          session.scope(), SessionServiceGrpc.getEndSessionMethod(), request, deadline);
      return true;
    } catch (CallFailedException e) {
      return e.code() == ErrorCode.SESSION_LOST;
    }
  }
}
