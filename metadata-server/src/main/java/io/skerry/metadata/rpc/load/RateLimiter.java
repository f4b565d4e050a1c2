package io.skerry.metadata.rpc.load;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.transport.limit.FairQueue;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A token bucket that holds one second's worth, and divides its rate equally among the users who
/// wait. Rates are per second and are passed with each call, so a change applies at once.
/// Thread-safe.
final class RateLimiter {
  /// Well below the timeout of a caller's attempt.
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A turn takes at most this fraction of a second, unless one token takes longer.
  private static final int TURNS_PER_SECOND = 10;

  private static final int MAX_CREDITS = 16_384;
  private static final int MAX_CREDITS_PER_USER = 2_048;

  private final LongSupplier nanoClock;
  private final Sleeper sleeper;
  private final FairQueue<Waiter> waiters = new FairQueue<>(Integer.MAX_VALUE, Waiter::user);

  /// The tokens that large requests have collected so far, by user and request, oldest first.
  private final SequencedMap<String, SequencedMap<Object, Long>> credits = new LinkedHashMap<>();

  private int creditCount;
  private double tokens = Double.MAX_VALUE;
  private long refilledNanos;

  /// Whether a caller is waiting for tokens. The others wait for their turn.
  private boolean turnTaken;

  private record Waiter(String user, CountDownLatch turn) {}

  interface Sleeper {
    void sleep(long nanos) throws InterruptedException;
  }

  RateLimiter() {
    this(System::nanoTime, TimeUnit.NANOSECONDS::sleep);
  }

  RateLimiter(LongSupplier nanoClock, Sleeper sleeper) {
    this.nanoClock = nanoClock;
    this.sleeper = sleeper;
    this.refilledNanos = nanoClock.getAsLong();
  }

  /// Takes tokens if they are available and nobody is waiting.
  synchronized boolean tryAcquire(long rate, long wanted) {
    boolean granted = !turnTaken && refill(rate) >= wanted;
    tokens -= granted ? wanted : 0;
    return granted;
  }

  private double refill(long rate) {
    long now = nanoClock.getAsLong();
    tokens = Math.min((double) rate, tokens + rate * ((now - refilledNanos) / 1e9));
    refilledNanos = now;
    return tokens;
  }

  /// Blocks for a second or two until a request has collected this many tokens in all its attempts.
  ///
  /// @param request identifies the request in later attempts
  /// @return false if it needs another attempt
  boolean collect(long rate, String user, Object request, long total) {
    long deadline = nanoClock.getAsLong() + MAX_WAIT_NANOS;
    long collected = withdraw(user, request);
    while (collected < total && nanoClock.getAsLong() - deadline < 0) {
      collected += acquire(rate, user, total - collected, deadline);
    }
    if (collected != total) {
      deposit(user, request, collected < total ? collected : collected - total);
    }
    return collected >= total;
  }

  private synchronized long withdraw(String user, Object request) {
    SequencedMap<Object, Long> own = credits.get(user);
    Long count = own == null ? null : own.remove(request);
    creditCount -= count == null ? 0 : 1;
    return Objects.requireNonNullElse(count, 0L);
  }

  /// Lets a later attempt of a user's request use tokens that have been collected.
  synchronized void deposit(String user, Object request, long count) {
    long total = withdraw(user, request) + count;
    SequencedMap<Object, Long> own = credits.computeIfAbsent(user, _ -> new LinkedHashMap<>());
    credits.putLast(user, own);
    own.put(request, total);
    if (own.size() > MAX_CREDITS_PER_USER) {
      own.pollFirstEntry();
    } else {
      creditCount++;
    }
    while (creditCount > MAX_CREDITS) {
      creditCount -= credits.pollFirstEntry().getValue().size();
    }
  }

  /// Blocks for one turn, and returns the number of tokens taken; 0 if the turn did not come.
  long acquire(long rate, String user, long wanted) {
    return acquire(rate, user, wanted, nanoClock.getAsLong() + MAX_WAIT_NANOS);
  }

  private long acquire(long rate, String user, long wanted, long deadline) {
    Waiter waiter = new Waiter(user, new CountDownLatch(1));
    if (!awaitTurn(waiter, deadline)) {
      return 0;
    }
    long taken;
    double missing;
    synchronized (this) {
      long share = Math.max(1, rate / TURNS_PER_SECOND);
      taken = Math.min(wanted, Math.max(share, (long) refill(rate)));
      tokens -= taken;
      missing = Math.min(-tokens, (double) taken);
    }
    try {
      sleeper.sleep((long) (missing / rate * 1e9));
      return taken;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    } finally {
      waiters.charge(waiter, taken);
      passTurn();
    }
  }

  private boolean awaitTurn(Waiter waiter, long deadline) {
    synchronized (this) {
      waiters.add(waiter);
      if (!turnTaken) {
        passTurn();
      }
    }
    try {
      if (waiter.turn().await(deadline - nanoClock.getAsLong(), TimeUnit.NANOSECONDS)) {
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !waiters.withdraw(waiter);
  }

  private synchronized void passTurn() {
    Waiter next = waiters.poll();
    turnTaken = next != null;
    if (next != null) {
      next.turn().countDown();
    }
  }
}
