package io.skerry.client.internal.session;

import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.RequestId;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A lease with one metadata group, and its request numbering. The server retains each request's
/// outcome until a later request acknowledges it. Thread-safe.
public final class Session {
  private static final int MAX_OUTSTANDING = 512;

  /// The server rejects a request number this far ahead of the oldest outstanding one.
  private static final int WINDOW = 1_024;

  private final String scope;
  private final long id;
  private final int group;
  private final int leaseMillis;
  private final Semaphore places = new Semaphore(MAX_OUTSTANDING);

  /// Ring buffer of outstanding requests, indexed by number modulo `WINDOW`.
  private final boolean[] outstanding = new boolean[WINDOW];

  private final LongSupplier nanoClock;
  private long last;

  /// The oldest outstanding request number, or the next number if none is outstanding.
  private long oldest = 1;

  /// Send time of the last successful renewal.
  private long renewedNanos;

  private volatile boolean over;

  /// Completion time of the last mutation.
  private long usedNanos;

  /// Time after the last renewal for which an idle session needs no other. Any mutation resets it
  /// to 0.
  private long restNanos;

  /// @param requestedAtNanos send time of the open request
  Session(String scope, OpenSessionReply opened, long askedNanos, LongSupplier nanoClock) {
    this.scope = scope;
    this.id = opened.getSession();
    this.group = opened.getGroup();
    this.leaseMillis = opened.getLeaseMillis();
    this.nanoClock = nanoClock;
    this.renewedNanos = askedNanos;
    this.usedNanos = askedNanos;
  }

  /// Records a successful renewal.
  ///
  /// @param idleExtensionMillis extension granted to an idle session; ignored if a mutation has
  ///   intervened
  synchronized void renewed(long sentNanos, int restMillis) {
    renewedNanos = sentNanos;
    restNanos = idle(sentNanos) ? TimeUnit.MILLISECONDS.toNanos(restMillis) : 0;
  }

  /// Returns whether there has been no mutation since one lease period before `nanos`.
  synchronized boolean idle(long nanos) {
    return oldest > last && nanos - usedNanos >= TimeUnit.MILLISECONDS.toNanos(leaseMillis);
  }

  /// Returns whether the idle extension makes a renewal unnecessary.
  synchronized boolean rests() {
    return nanoClock.getAsLong() - renewedNanos < restNanos;
  }

  /// Returns whether at least half the lease remains, so that locks and allocations are safe to
  /// use.
  synchronized boolean trusted() {
    long silent = nanoClock.getAsLong() - renewedNanos;
    return !over && silent < restNanos + TimeUnit.MILLISECONDS.toNanos(leaseMillis) / 2;
  }

  /// Marks the session as ended on the server.
  void end() {
    over = true;
  }

  boolean over() {
    return over;
  }

  String scope() {
    return scope;
  }

  public long id() {
    return id;
  }

  int group() {
    return group;
  }

  int leaseMillis() {
    return leaseMillis;
  }

  /// Allocates the request ID for a mutation; [#complete] must follow.
  RequestId begin() {
    places.acquireUninterruptibly();
    synchronized (this) {
      awaitWindow();
      // The normal lease resumes now or at the end of the idle extension, whichever is earlier.
      renewedNanos += Math.min(restNanos, nanoClock.getAsLong() - renewedNanos);
      restNanos = 0;
      last++;
      outstanding[(int) (last % WINDOW)] = true;
      return RequestId.newBuilder().setSession(id).setNumber(last).setAnsweredBelow(oldest).build();
    }
  }

  /// The wait is bounded by the deadline of the oldest call.
  private synchronized void awaitWindow() {
    boolean interrupted = false;
    while (windowFull()) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true; // the RPC reports the interrupt
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean windowFull() {
    return last + 1 - oldest >= WINDOW;
  }

  /// Records that a request got its response or was abandoned. Its number is never sent again.
  void answered(RequestId request) {
    synchronized (this) {
      usedNanos = nanoClock.getAsLong();
      if (windowFull()) {
        notifyAll();
      }
      outstanding[(int) (request.getNumber() % WINDOW)] = false;
      while (oldest <= last && !outstanding[(int) (oldest % WINDOW)]) {
        oldest++;
      }
    }
    places.release();
  }
}
