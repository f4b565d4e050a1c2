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
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.DelegationRenewal;
import io.skerry.proto.rpc.DelegationStart;
import io.skerry.proto.rpc.DelegationStarted;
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
  private static final long TOUCH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// The stream is cancelled after this long without a response.
  private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// Reconnect backoff, doubled after each failure.
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(200, 10_000);

  private final String scope;
  private final MetadataRouter router;
  private final Sessions sessions;
  private final ScheduledExecutorService timer;
  private final RecallHandler recalls;
  private final MetadataCache cache;
  private final RoundTripEstimator roundTrips = new RoundTripEstimator();
  private volatile Optional<LeaseCall> current = Optional.empty();
  private boolean starting;
  private boolean closed;
  private int failures;
  private long notBeforeNanos = SuspendAwareClock.nanos();
  private volatile long lastUsedNanos = notBeforeNanos;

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
  void touch() {
    long now = SuspendAwareClock.nanos();
    if (now - lastUsedNanos > TOUCH_INTERVAL_NANOS) {
      lastUsedNanos = now;
    }
    if (current.isPresent()) {
      return; // fast path, taken by nearly every request
    }
    synchronized (this) {
      if (closed || starting || current.isPresent() || notBeforeNanos - now > 0) {
        return;
      }
      starting = true;
    }
    Timers.newDaemon("skerry-delegation", this::start).start();
  }

  /// Returns whether the stream is open and has high latency.
  boolean isHighLatency() {
    return current.isPresent() && roundTrips.isHighLatency();
  }

  private void start() {
    boolean started = false;
    try {
      Session session = sessions.current(scope);
      Optional<String> leader = router.leader(scope);
      started = leader.isPresent() && connect(session, leader.get());
    } catch (CallFailedException | IllegalStateException e) {
      // Requests go to the server in the meantime and report the error themselves.
      started = false;
    } finally {
      synchronized (this) {
        starting = false;
        if (!started) {
          backOff();
        }
      }
    }
  }

  private boolean connect(Session session, String server) {
    LeaseCall next = new LeaseCall(session);
    synchronized (this) {
      if (closed) {
        return false;
      }
      current = Optional.of(next);
    }
    next.connect(server);
    return true;
  }

  /// Activates a granted lease. Returns false if the stream is no longer current.
  private synchronized boolean activateLease(LeaseCall started, long lease, long untilNanos) {
    if (current.isEmpty() || current.get() != started) {
      return false;
    }
    cache.startLease(lease, untilNanos);
    failures = 0;
    return true;
  }

  private synchronized void onCallEnded(LeaseCall old) {
    if (current.isPresent() && current.get() == old) {
      current = Optional.empty();
      backOff();
      cache.endLease();
    }
  }

  private void backOff() {
    notBeforeNanos = SuspendAwareClock.nanos() + BACKOFF.after(failures++).toNanos();
  }

  /// Releases the lease and all delegations.
  void close() {
    Optional<LeaseCall> last;
    synchronized (this) {
      closed = true;
      last = current;
    }
    last.ifPresent(LeaseCall::finish);
  }

  private record EvictedKeys(long nanos, List<DelegationInfo> keys) {}

  /// One gRPC call, which lasts until it fails or becomes idle.
  private final class LeaseCall implements StreamObserver<DelegateReply> {
    private final Session session;
    private final long startNanos = SuspendAwareClock.nanos();
    private volatile Optional<ClientCall<DelegateRequest, DelegateReply>> call = Optional.empty();
    private Optional<StreamObserver<DelegateRequest>> requests = Optional.empty();
    private final ArrayDeque<EvictedKeys> evicted = new ArrayDeque<>();
    private volatile boolean terminated;
    private long lease;
    private volatile long usableNanos;
    private volatile long lastResponseNanos = startNanos;

    LeaseCall(Session session) {
      this.session = session;
    }

    synchronized void connect(String server) {
      try {
        ClientCall<DelegateRequest, DelegateReply> opened =
            router.newDelegationCall(server, CallOptions.DEFAULT);
        requests = Optional.of(ClientCalls.asyncBidiStreamingCall(opened, this));
        call = Optional.of(opened);
        var unused =
            timer.schedule(this::checkLeaseGranted, RESPONSE_TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
      } catch (IllegalStateException | RejectedExecutionException e) {
        onCallEnded(this); // the client is being closed
        return;
      }
      send(
          DelegateRequest.newBuilder()
              .setStart(DelegationStart.newBuilder().setNamespace(scope).setSession(session.id()))
              .build());
    }

    @Override
    public void onNext(DelegateReply reply) {
      lastResponseNanos = SuspendAwareClock.nanos();
      switch (reply.getKindCase()) {
        case STARTED -> onLeaseGranted(reply.getStarted());
        case RENEWED -> onRenewed(reply.getRenewed().getClock());
        case RECALL -> {
          long recallId = reply.getRecall().getSequence();
          recalls.recall(
              reply.getRecall().getInvalidationKeysList(),
              () -> send(DelegateRequest.newBuilder().setRecallAck(recallId).build()));
        }
        default -> finish();
      }
    }

    private synchronized void checkLeaseGranted() {
      if (lease == 0) {
        cancel();
      }
    }

    private void cancel() {
      call.ifPresent(pending -> pending.cancel("delegation stream timed out", null));
      terminate();
    }

    private synchronized void onLeaseGranted(DelegationStarted grant) {
      lease = grant.getLease();
      usableNanos = TimeUnit.MILLISECONDS.toNanos(grant.getLeaseMillis()) / 2;
      if (!activateLease(this, lease, startNanos + usableNanos)) {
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

    private synchronized void onRenewed(long sentAtNanos) {
      roundTrips.addSample(lastResponseNanos - sentAtNanos, usableNanos);
      cache.renewLease(lease, sentAtNanos + usableNanos);
    }

    private void renew() {
      if (terminated) {
        return;
      }
      long now = SuspendAwareClock.nanos();
      if (now - lastResponseNanos > RESPONSE_TIMEOUT_NANOS) {
        cancel();
        return;
      }
      if (now - lastUsedNanos > IDLE_NANOS && cache.tryEndLease()) {
        finish();
        return;
      }
      send(
          DelegateRequest.newBuilder()
              .setRenew(
                  DelegationRenewal.newBuilder().setClock(now).addAllReleased(takeReturnableKeys()))
              .build());
      renewAfter(roundTrips.renewalIntervalNanos(usableNanos));
    }

    /// Returns the keys evicted at least half a lease ago. Until then an external cache may still
    /// rely on them; see `CacheInvalidationListener`.
    private List<DelegationInfo> takeReturnableKeys() {
      List<DelegationInfo> keys = cache.takeUnusedKeys();
      long now = SuspendAwareClock.nanos();
      if (!keys.isEmpty()) {
        evicted.addLast(new EvictedKeys(now, keys));
      }
      boolean due = !evicted.isEmpty() && now - evicted.getFirst().nanos() >= usableNanos;
      return due ? evicted.removeFirst().keys() : List.of();
    }

    private synchronized void send(DelegateRequest message) {
      try {
        requests.ifPresent(stream -> stream.onNext(message));
      } catch (IllegalStateException e) {
        terminate(); // the server closed the stream
      }
    }

    /// Clears the cache before telling the server that the lease is released.
    private void finish() {
      terminate();
      synchronized (this) {
        try {
          requests.ifPresent(StreamObserver::onCompleted);
        } catch (IllegalStateException e) {
          // Already closed.
        }
        requests = Optional.empty();
      }
    }

    private void terminate() {
      onCallEnded(this);
      terminated = true;
    }

    @Override
    public void onError(Throwable failure) {
      if (RetryDecision.of(failure).code() == ErrorCode.SESSION_LOST) {
        sessions.markLost(session);
      }
      terminate();
    }

    @Override
    public void onCompleted() {
      terminate();
    }
  }
}
