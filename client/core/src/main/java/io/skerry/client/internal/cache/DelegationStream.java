package io.skerry.client.internal.cache;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RetryDecision;
import io.skerry.client.internal.session.Session;
import io.skerry.client.internal.session.Sessions;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.DelegationBegin;
import io.skerry.proto.rpc.DelegationBegun;
import io.skerry.proto.rpc.DelegationRenewal;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Maintains the stream that renews a namespace's delegation lease and delivers recalls. It is open
/// only while the cache is in use. If it fails, the cache is cleared and a later request
/// reconnects.
final class DelegationStream {
  /// The lease is released after this long without a request.
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// Minimum interval between updates of `lastUsedNanos`, to avoid cache-line contention.
  private static final long WANTED_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// The stream is cancelled after this long without a response.
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// Reconnect backoff, doubled after each failure.
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String scope;
  private final MetadataRouter router;
  private final Sessions sessions;
  private final ScheduledExecutorService timer;
  private final RecallHandler recalls;
  private final MetadataCache cache;
  private final RoundTripEstimator trips = new RoundTripEstimator();
  private volatile Optional<Line> line = Optional.empty();
  private boolean starting;
  private boolean closed;
  private long pauseNanos = MIN_PAUSE_NANOS;
  private long notBeforeNanos = SuspendAwareClock.nanos();
  private volatile long wantedNanos = notBeforeNanos;

  DelegationStream(
      String scope,
      MetadataRouter router,
      Sessions sessions,
      ScheduledExecutorService timer,
      RecallHandler recalls) {
    this.scope = scope;
    this.router = router;
    this.sessions = sessions;
    this.timer = timer;
    this.recalls = recalls;
    this.cache = recalls.cache();
  }

  /// Records cache use, and acquires a lease in the background if there is none.
  void wanted() {
    long now = SuspendAwareClock.nanos();
    if (now - wantedNanos > WANTED_STEP_NANOS) {
      wantedNanos = now;
    }
    if (line.isPresent()) {
      return; // fast path, taken by nearly every request
    }
    synchronized (this) {
      if (closed || starting || line.isPresent() || notBeforeNanos - now > 0) {
        return;
      }
      starting = true;
    }
    Thread starter = new Thread(this::start, "skerry-delegation");
    starter.setDaemon(true);
    starter.start();
  }

  /// Returns whether the stream is open and has high latency.
  boolean far() {
    return line.isPresent() && trips.far();
  }

  private void start() {
    boolean begun = false;
    try {
      Session session = sessions.current(scope);
      Optional<String> leader = router.leader(scope);
      begun = leader.isPresent() && begin(session, leader.get());
    } catch (CallFailedException | IllegalStateException e) {
      // Requests go to the server in the meantime and report the error themselves.
      begun = false;
    } finally {
      synchronized (this) {
        starting = false;
        if (!begun) {
          pause();
        }
      }
    }
  }

  private boolean begin(Session session, String server) {
    Line next = new Line(session);
    synchronized (this) {
      if (closed) {
        return false;
      }
      line = Optional.of(next);
    }
    next.begin(server);
    return true;
  }

  /// Activates a granted lease. Returns false if the stream is no longer current.
  private synchronized boolean begun(Line begun, long lease, long untilNanos) {
    if (line.isEmpty() || line.get() != begun) {
      return false;
    }
    cache.begun(lease, untilNanos);
    pauseNanos = MIN_PAUSE_NANOS;
    return true;
  }

  private synchronized void ended(Line old) {
    if (line.isPresent() && line.get() == old) {
      line = Optional.empty();
      pause();
      cache.over();
    }
  }

  private void pause() {
    notBeforeNanos = SuspendAwareClock.nanos() + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
  }

  /// Releases the lease and all delegations.
  void close() {
    Optional<Line> last;
    synchronized (this) {
      closed = true;
      last = line;
    }
    last.ifPresent(Line::finish);
  }

  private record Forgotten(long nanos, List<Delegated> marks) {}

  /// One gRPC call, which lasts until it fails or becomes idle.
  private final class Line implements StreamObserver<DelegateReply> {
    private final Session session;
    private final long begunNanos = SuspendAwareClock.nanos();
    private volatile Optional<ClientCall<DelegateRequest, DelegateReply>> call = Optional.empty();
    private Optional<StreamObserver<DelegateRequest>> requests = Optional.empty();
    private final ArrayDeque<Forgotten> forgotten = new ArrayDeque<>();
    private volatile boolean over;
    private long lease;
    private volatile long usableNanos;
    private volatile long heardNanos = begunNanos;

    Line(Session session) {
      this.session = session;
    }

    synchronized void begin(String server) {
      try {
        ClientCall<DelegateRequest, DelegateReply> opened =
            router.delegate(server, CallOptions.DEFAULT);
        requests = Optional.of(ClientCalls.asyncBidiStreamingCall(opened, this));
        call = Optional.of(opened);
        var unused = timer.schedule(this::awaitLease, SILENCE_NANOS, TimeUnit.NANOSECONDS);
      } catch (IllegalStateException | RejectedExecutionException e) {
        ended(this); // the client is being closed
        return;
      }
      send(
          DelegateRequest.newBuilder()
              .setBegin(DelegationBegin.newBuilder().setNamespace(scope).setSession(session.id()))
              .build());
    }

    @Override
    public void onNext(DelegateReply reply) {
      heardNanos = SuspendAwareClock.nanos();
      switch (reply.getWhatCase()) {
        case BEGUN -> leased(reply.getBegun());
        case RENEWED -> renewed(reply.getRenewed().getClock());
        case RECALL -> {
          long number = reply.getRecall().getNumber();
          recalls.recall(
              reply.getRecall().getInodesList(),
              () -> send(DelegateRequest.newBuilder().setGivenBack(number).build()));
        }
        default -> finish();
      }
    }

    private synchronized void awaitLease() {
      if (lease == 0) {
        giveUp();
      }
    }

    private void giveUp() {
      call.ifPresent(silent -> silent.cancel("delegation stream timed out", null));
      over();
    }

    private synchronized void leased(DelegationBegun told) {
      lease = told.getLease();
      usableNanos = TimeUnit.MILLISECONDS.toNanos(told.getLeaseMillis()) / 2;
      if (!begun(this, lease, begunNanos + usableNanos)) {
        finish();
        return;
      }
      renewAfter(0); // on a high-latency link, most of the lease has elapsed
    }

    private void renewAfter(long nanos) {
      try {
        var unused = timer.schedule(this::renew, nanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        finish(); // the client is being closed
      }
    }

    private synchronized void renewed(long clock) {
      trips.took(heardNanos - clock, usableNanos);
      cache.renewed(lease, clock + usableNanos);
    }

    private void renew() {
      if (over) {
        return;
      }
      long now = SuspendAwareClock.nanos();
      if (now - heardNanos > SILENCE_NANOS) {
        giveUp();
        return;
      }
      if (now - wantedNanos > IDLE_NANOS && cache.overUnlessLent()) {
        finish();
        return;
      }
      send(
          DelegateRequest.newBuilder()
              .setRenew(DelegationRenewal.newBuilder().setClock(now).addAllReturned(leaving()))
              .build());
      renewAfter(trips.pauseNanos(usableNanos));
    }

    /// Returns the keys evicted at least half a lease ago. Until then an external cache may still
    /// rely on them; see `CacheInvalidationListener`.
    private List<Delegated> leaving() {
      List<Delegated> marks = cache.takeForgotten();
      long now = SuspendAwareClock.nanos();
      if (!marks.isEmpty()) {
        forgotten.addLast(new Forgotten(now, marks));
      }
      boolean due = !forgotten.isEmpty() && now - forgotten.getFirst().nanos() >= usableNanos;
      return due ? forgotten.removeFirst().marks() : List.of();
    }

    private synchronized void send(DelegateRequest message) {
      try {
        requests.ifPresent(stream -> stream.onNext(message));
      } catch (IllegalStateException e) {
        over(); // the server closed the stream
      }
    }

    /// Clears the cache before telling the server that the lease is released.
    private void finish() {
      over();
      synchronized (this) {
        try {
          requests.ifPresent(StreamObserver::onCompleted);
        } catch (IllegalStateException e) {
          // Already closed.
        }
        requests = Optional.empty();
      }
    }

    private void over() {
      ended(this);
      over = true;
    }

    @Override
    public void onError(Throwable failure) {
      if (RetryDecision.of(failure).code() == ErrorCode.SESSION_LOST) {
        sessions.lost(session);
      }
      over();
    }

    @Override
    public void onCompleted() {
      over();
    }
  }
}
