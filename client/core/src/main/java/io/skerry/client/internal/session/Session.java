package io.skerry.client.internal.session;

import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.RequestId;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A lease with one metadata group and its request numbers. The server keeps the outcome of a
/// number until it learns, from `answeredBelow` of a later request, that the caller has it.
public final class Session {
  private static final int MAX_OUTSTANDING = 512;

  /// The server refuses a number that is so far ahead of the oldest one without an answer.
  private static final int WINDOW = 1_024;

  private final String scope;
  private final long id;
  private final int group;
  private final int leaseMillis;
  private final Semaphore places = new Semaphore(MAX_OUTSTANDING);

  /// Which numbers of the window have no answer, each at its remainder.
  private final boolean[] outstanding = new boolean[WINDOW];

  private final LongSupplier nanoClock;
  private long last;

  /// The oldest number without an answer; the next one if all have theirs.
  private long oldest = 1;

  /// When a renewal that was answered was sent.
  private long renewedNanos;

  private volatile boolean over;

  /// When a mutation was answered last.
  private long usedNanos;

  /// For so long after the last renewal the service expects no other one; 0 from the next mutation
  /// on.
  private long restNanos;

  /// @param askedNanos when it was asked for
  Session(String scope, OpenSessionReply opened, long askedNanos, LongSupplier nanoClock) {
    this.scope = scope;
    this.id = opened.getSession();
    this.group = opened.getGroup();
    this.leaseMillis = opened.getLeaseMillis();
    this.nanoClock = nanoClock;
    this.renewedNanos = askedNanos;
    this.usedNanos = askedNanos;
  }

  /// The service has answered a renewal that was sent then.
  ///
  /// @param restMillis that it grants; void if something has been changed meanwhile
  synchronized void renewed(long sentNanos, int restMillis) {
    renewedNanos = sentNanos;
    restNanos = idle(sentNanos) ? TimeUnit.MILLISECONDS.toNanos(restMillis) : 0;
  }

  /// Whether nothing has been changed since a lease before that moment.
  synchronized boolean idle(long nanos) {
    return oldest > last && nanos - usedNanos >= TimeUnit.MILLISECONDS.toNanos(leaseMillis);
  }

  /// Whether it needs no renewal now.
  synchronized boolean rests() {
    return nanoClock.getAsLong() - renewedNanos < restNanos;
  }

  /// Whether what the session has may be relied on: half its lease is left.
  synchronized boolean trusted() {
    long silent = nanoClock.getAsLong() - renewedNanos;
    return !over && silent < restNanos + TimeUnit.MILLISECONDS.toNanos(leaseMillis) / 2;
  }

  /// The service does not know it any more.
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

  /// A number for one mutation; {@link #answered} must follow.
  RequestId begin() {
    places.acquireUninterruptibly();
    synchronized (this) {
      awaitWindow();
      // The usual lease again, from now or from the end of the rest.
      renewedNanos += Math.min(restNanos, nanoClock.getAsLong() - renewedNanos);
      restNanos = 0;
      last++;
      outstanding[(int) (last % WINDOW)] = true;
      return RequestId.newBuilder().setSession(id).setNumber(last).setAnsweredBelow(oldest).build();
    }
  }

  /// Waits until the deadline of the oldest call at most.
  private synchronized void awaitWindow() {
    boolean interrupted = false;
    while (windowFull()) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true; // the call will tell
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean windowFull() {
    return last + 1 - oldest >= WINDOW;
  }

  /// The caller has its answer, or was told that none will come: the number is never sent again.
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
