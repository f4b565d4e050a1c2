package io.skerry.client.internal.session;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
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
import io.skerry.transport.security.Impersonation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/// The sessions of one client, opened at the first mutation in a scope and renewed while it lives.
public final class Sessions implements AutoCloseable {
  private static final long END_MILLIS = 1_000;
  private static final int RENEWALS_IN_LEASE = 3;

  /// Further ones wait, one for each session at most.
  private static final int RENEWALS_AT_ONCE = 64;

  /// What no namespace's name begins with.
  private static final String GROUP = "#";

  private final MetadataRouter router;
  private final boolean delegations;
  private final HeldLocks held = new HeldLocks();
  private final ActiveWriters writers = new ActiveWriters();
  private final Map<String, Session> live = new ConcurrentHashMap<>();
  private final Map<String, Lock> openings = new ConcurrentHashMap<>();
  private Optional<ScheduledExecutorService> renewer = Optional.empty();

  /// A group that does not answer must not keep the sessions of others from being renewed.
  private final ExecutorService renewals =
      Timers.daemons("skerry-renewal", RENEWALS_AT_ONCE, Integer.MAX_VALUE);

  private boolean closed;

  public Sessions(MetadataRouter router) {
    this(router, /* delegations= */ false);
  }

  /// @param delegations whether the client will keep answers in memory
  public Sessions(MetadataRouter router, boolean delegations) {
    this.router = router;
    this.delegations = delegations;
  }

  /// A group of metadata servers as a scope, for workers.
  public static String scope(int group) {
    return GROUP + group;
  }

  private OpenSessionRequest opening(String scope) {
    OpenSessionRequest.Builder request =
        OpenSessionRequest.newBuilder()
            .setDelegations(delegations)
            .setPatienceMillis(timeoutMillis());
    return scope.startsWith(GROUP)
        ? request.setGroup(Integer.parseInt(scope.substring(GROUP.length()))).build()
        : request.setNamespace(scope).build();
  }

  private int timeoutMillis() {
    return (int) Math.min(Integer.MAX_VALUE, callTimeout().toMillis());
  }

  /// Executes one mutation exactly once, or says that nobody knows.
  public <Q, R> R mutate(
      String scope, MethodDescriptor<Q, R> method, Function<RequestId, Q> request)
      throws CallFailedException {
    return mutate(scope, method, request, Optional.empty());
  }

  /// @param request makes the message for a request number
  /// @param impersonation whom it is made for; empty: the client itself
  <Q, R> R mutate(
      String scope,
      MethodDescriptor<Q, R> method,
      Function<RequestId, Q> request,
      Optional<Impersonation> impersonation)
      throws CallFailedException {
    return mutate(
        new Mutation<>(scope, method, request, impersonation), Optional.empty(), session -> {});
  }

  /// @param locks that it relies on: it is refused with LOCK_LOST if they are gone
  /// @param by told of the session in which it is done
  public <Q, R> R mutate(Mutation<Q, R> wanted, Optional<HeldLocks.Use> locks, Consumer<Session> by)
      throws CallFailedException {
    Optional<HeldLocks.Holding> holding = locks.flatMap(HeldLocks.Use::holding);
    Deadline deadline = router.deadline();
    while (true) {
      if (holding.filter(own -> live.get(wanted.scope()) != own.session()).isPresent()) {
        locks.ifPresent(HeldLocks.Use::lost);
        throw HeldLocks.lostFailure();
      }
      Session session =
          holding.isPresent() ? holding.get().session() : session(wanted.scope(), deadline);
      // After a sleep: the outcome of a change in a session that is gone might never be known.
      if (!session.trusted() && !confirmed(session, deadline)) {
        continue;
      }
      RequestId number = session.begin();
      RequestId id =
          holding.map(own -> number.toBuilder().setHolding(own.number()).build()).orElse(number);
      try {
        by.accept(session);
        return router.call(
            new RoutedCall<>(
                wanted.scope(),
                wanted.method(),
                wanted.request().apply(id),
                /* mutation= */ true,
                deadline,
                wanted.impersonation()));
      } catch (CallFailedException e) {
        if (e.code() == ErrorCode.LOCK_LOST) {
          locks.ifPresent(HeldLocks.Use::lost);
        }
        if (e.code() == ErrorCode.SESSION_LOST) {
          lost(session);
        }
        if (e.code() != ErrorCode.SESSION_LOST && e.code() != ErrorCode.LOCK_LOST) {
          throw e;
        }
        if (e.mayHaveRun()) {
          throw unknown(e);
        }
        if (e.code() == ErrorCode.LOCK_LOST || deadline.isExpired()) {
          throw e;
        }
      } finally {
        session.answered(number);
      }
    }
  }

  /// Outcomes go with their session, as locks do.
  private static CallFailedException unknown(CallFailedException cause) {
    return new CallFailedException(
        ErrorCode.OUTCOME_UNKNOWN,
        "the session ended before an answer came: the change may or may not have been made",
        true,
        cause);
  }

  public HeldLocks heldLocks() {
    return held;
  }

  public ActiveWriters writers() {
    return writers;
  }

  public Duration callTimeout() {
    return router.callTimeout();
  }

  /// Returns if the client may rely on its locks on a file, if it has any; asks the service if that
  /// has not answered for half the lease.
  public void requireLocks(RemotePath path, long inode) throws SkerryException {
    try {
      Optional<HeldLocks.Use> locks = held.use(path.namespace(), inode);
      if (locks.isPresent()) {
        try (HeldLocks.Use use = locks.get()) {
          requireTrusted(use);
        }
      }
    } catch (CallFailedException e) {
      throw e.about(path.toString());
    }
  }

  private void requireTrusted(HeldLocks.Use use) throws CallFailedException {
    Optional<Session> doubtful =
        use.holding().map(HeldLocks.Holding::session).filter(session -> !session.trusted());
    if (doubtful.isPresent() && !confirmed(doubtful.get(), router.deadline())) {
      use.lost();
      throw HeldLocks.lostFailure();
    }
  }

  private boolean confirmed(Session session, Deadline deadline) throws CallFailedException {
    if (session.over()) {
      return false;
    }
    try {
      callRenew(session, deadline);
      return true;
    } catch (CallFailedException e) {
      if (e.code() != ErrorCode.SESSION_LOST) {
        // Whatever came of the renewal, the caller's own change was not sent.
        throw new CallFailedException(e.code(), String.valueOf(e.getMessage()), false, e);
      }
      lost(session);
      return false;
    }
  }

  /// States something about the session, which changes nothing that is written.
  public <Q, R> R state(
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
        lost(session);
      }
    }
  }

  /// Whether a session is the present one and has been heard of lately.
  public boolean lives(String scope, long id) {
    Session known = live.get(scope);
    return known != null && known.id() == id && known.trusted();
  }

  /// The session in a scope, which is opened if there is none.
  public Session current(String scope) throws CallFailedException {
    return session(scope, router.deadline());
  }

  /// The service does not know the session any more.
  public void lost(Session session) {
    session.end();
    live.remove(session.scope(), session);
    held.lost(session);
  }

  private Session session(String scope, Deadline deadline) throws CallFailedException {
    Session known = live.get(scope);
    if (known != null) {
      return known;
    }
    Lock opening = openings.computeIfAbsent(scope, any -> new ReentrantLock());
    router.awaitTurn(opening, deadline);
    try {
      Session other = live.get(scope);
      if (other != null) {
        return other;
      }
      long asked = SuspendAwareClock.nanos();
      // A repeated call may open a second session; it holds nothing and ends by itself.
      OpenSessionReply reply =
          router.call(
              new RoutedCall<>(
                  scope,
                  SessionServiceGrpc.getOpenSessionMethod(),
                  opening(scope),
                  /* mutation= */ false,
                  deadline));
      router.learn(reply.getServers());
      Session opened = new Session(scope, reply, asked, SuspendAwareClock::nanos);
      live.put(scope, opened);
      keepAlive(opened, asked);
      return opened;
    } finally {
      opening.unlock();
    }
  }

  /// @param sinceNanos when the last renewal began: one that took long is followed at once
  private synchronized void keepAlive(Session session, long sinceNanos) {
    if (closed || session.over()) {
      return;
    }
    if (renewer.isEmpty()) {
      renewer = Optional.of(Timers.daemon("skerry-sessions"));
    }
    long taken = TimeUnit.NANOSECONDS.toMillis(SuspendAwareClock.nanos() - sinceNanos);
    long pause = Math.max(1, session.leaseMillis() / RENEWALS_IN_LEASE - taken);
    Runnable due = () -> Timers.runSomehow(renewals, () -> renew(session));
    var unused = renewer.get().schedule(due, pause, TimeUnit.MILLISECONDS);
  }

  private void renew(Session session) {
    if (live.get(session.scope()) != session) {
      return;
    }
    long begun = SuspendAwareClock.nanos();
    try {
      if (!session.rests() || !writers.uncommitted(session.scope()).isEmpty()) {
        callRenew(session, Deadline.after(session.leaseMillis(), TimeUnit.MILLISECONDS));
      }
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.SESSION_LOST) {
        // The next mutation opens another one; chunks of this one are refused at their commit.
        lost(session);
      }
    } catch (IllegalStateException e) {
      // The channels were closed while this was on its way.
    } finally {
      keepAlive(session, begun);
    }
  }

  private void callRenew(Session session, Deadline deadline) throws CallFailedException {
    long sent = SuspendAwareClock.nanos();
    RenewSessionReply reply =
        router.call(
            new RoutedCall<>(
                session.scope(),
                SessionServiceGrpc.getRenewSessionMethod(),
                RenewSessionRequest.newBuilder()
                    .setIdle(session.idle(sent))
                    .setPatienceMillis(timeoutMillis())
                    .addAllUncommitted(writers.uncommitted(session.scope()))
                    .setGroup(session.group())
                    .setSession(session.id())
                    .build(),
                /* mutation= */ false,
                deadline));
    session.renewed(sent, reply.getRestMillis());
  }

  /// Ends the session in a scope, if there is one; if it is not told in time it ends by itself.
  public void end(String scope) {
    Session session = live.remove(scope);
    if (session != null) {
      lost(session);
      boolean unused = end(session, Deadline.after(END_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  /// Ends all sessions as far as a second allows; the rest end by themselves.
  @Override
  public void close() {
    List<Session> ending;
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      held.close();
      renewer.ifPresent(ScheduledExecutorService::shutdownNow);
      renewals.shutdownNow();
      ending = List.copyOf(live.values());
      live.clear();
    }
    Deadline deadline = Deadline.after(END_MILLIS, TimeUnit.MILLISECONDS);
    for (Session session : ending) {
      if (!end(session, deadline)) {
        return;
      }
    }
  }

  private boolean end(Session session, Deadline deadline) {
    try {
      router.call(
          new RoutedCall<>(
              session.scope(),
              SessionServiceGrpc.getEndSessionMethod(),
              EndSessionRequest.newBuilder()
                  .setGroup(session.group())
                  .setSession(session.id())
                  .build(),
              /* mutation= */ false,
              deadline));
      return true;
    } catch (CallFailedException e) {
      return e.code() == ErrorCode.SESSION_LOST;
    }
  }
}
