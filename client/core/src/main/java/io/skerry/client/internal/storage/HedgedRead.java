package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Reads a range from the best replica, fails over to the next, and sends a concurrent request if a
/// replica is slower than usual (hedged requests: Dean and Barroso, "The Tail at Scale", 2013).
public final class HedgedRead {
  /// Delay before checking again when the hedge budget is exhausted.
  private static final long HEDGE_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final BlockRequest request;
  private final StorageNodeTracker nodes;
  private final Deque<ChunkReplica> order;

  /// Also guards the attempts.
  private final Object lock;

  /// Tests whether a related read that shares the lock has made further waiting unnecessary.
  private final BooleanSupplier elsewhere;

  private final List<ReadAttempt> running = new ArrayList<>();
  private boolean cancelled;

  /// The budget is bypassed only once: on a saturated link, more requests would stall too.
  private boolean overdrawn;

  /// Redundant attempts are cancelled only once, because the remaining one may hang.
  private boolean dropped;

  private HedgedRead(
      BlockRequest request, StorageNodeTracker nodes, Object lock, BooleanSupplier elsewhere) {
    this.elsewhere = elsewhere;
    this.lock = lock;
    this.request = request;
    this.nodes = nodes;
    this.order = new ArrayDeque<>(nodes.readOrder(request.members()));
  }

  /// Sends a request to the best replica without blocking.
  public static HedgedRead start(BlockRequest request, StorageNodeTracker nodes) {
    return new HedgedRead(request, nodes, new Object(), () -> false).started();
  }

  /// Starts a read of other blocks, whose waits end once this read [#isReady].
  ///
  /// @param sibling tests whether another related read has a response, which also ends a wait
  public HedgedRead beside(BlockRequest other, BooleanSupplier sibling) {
    return new HedgedRead(other, nodes, lock, () -> decided() || sibling.getAsBoolean()).started();
  }

  private HedgedRead started() {
    if (!order.isEmpty()) {
      nodes.hedges().earn();
      ask(order.remove());
    }
    return this;
  }

  /// Returns whether a complete response is available or the read was cancelled.
  public boolean decided() {
    synchronized (lock) {
      return cancelled || running.stream().anyMatch(ReadAttempt::answered);
    }
  }

  /// Returns whether no attempt is running and no replica is left to try.
  public boolean spent() {
    synchronized (lock) {
      return running.isEmpty() && order.isEmpty();
    }
  }

  private void ask(ChunkReplica member) {
    synchronized (lock) {
      ReadAttempt attempt = new ReadAttempt(member, nodes, request, lock);
      running.add(attempt);
      attempt.ask();
    }
  }

  /// Waits for an attempt to complete or fail, hedging as needed.
  ///
  /// @param since when the caller started waiting, by `System.nanoTime()`
  /// @return empty if no replica is left or the read is no longer needed
  public Optional<ReadAttempt> next(long since) throws InterruptedException {
    return next(since, /* hasFallback= */ false);
  }

  /// Like [#next], for callers with a fallback such as shard reconstruction.
  ///
  /// @return empty also if the last replica is unhealthy or slower than usual
  public Optional<ReadAttempt> nextUnlessSlow(long since) throws InterruptedException {
    return next(since, /* hasFallback= */ true);
  }

  private Optional<ReadAttempt> next(long since, boolean alone) throws InterruptedException {
    synchronized (lock) {
      while (!cancelled && !elsewhere.getAsBoolean()) {
        Optional<ReadAttempt> ended = running.stream().filter(ReadAttempt::ended).findFirst();
        if (ended.isPresent()) {
          running.remove(ended.get());
          return ended;
        }
        if (spent()) {
          return Optional.empty();
        }
        if (alone && order.isEmpty() && !anyWell()) {
          return Optional.empty();
        }
        dropNeedless();
        boolean slow = !running.isEmpty() && (alone || !order.isEmpty()) && tooQuiet(since);
        if (slow && order.isEmpty()) {
          return Optional.empty();
        }
        if (running.isEmpty() || slow) {
          ask(order.remove());
        } else {
          await(since, alone);
        }
      }
      return Optional.empty();
    }
  }

  /// If all attempts are congested, keeps only the most advanced; the others just take its
  /// bandwidth.
  private void dropNeedless() {
    if (running.size() < 2 || !running.stream().allMatch(ReadAttempt::congested)) {
      return;
    }
    ReadAttempt ahead = Collections.max(running, Comparator.comparingLong(ReadAttempt::bytes));
    if (ahead.bytes() > 0 && !dropped) {
      dropped = true;
      running.remove(ahead);
      for (ReadAttempt other : running) {
        other.cancel();
        order.add(other.member());
      }
      running.clear();
      running.add(ahead);
    }
  }

  private boolean anyWell() {
    return request.members().stream().anyMatch(nodes::seemsWell);
  }

  private boolean tooQuiet(long since) {
    ReadAttempt last = running.get(running.size() - 1);
    if (last.congested() && nodes.congestedBeside(last.member())) {
      return false; // the client's own link is saturated, so hedging would not help
    }
    if (!overdrawn && last.hangs(since)) {
      overdrawn = true;
      nodes.hedges().overdraw();
      return true;
    }
    return quietFor(since) <= 0 && nodes.hedges().trySpend();
  }

  /// Returns the nanoseconds until the latest attempt should be hedged.
  private long quietFor(long since) {
    return running.get(running.size() - 1).askOthersAfter(since);
  }

  private void await(long since, boolean alone) throws InterruptedException {
    boolean better = alone || anyWell();
    long left =
        running.stream().mapToLong(each -> each.giveUpAfter(since, better)).min().orElseThrow();
    if (alone || !order.isEmpty()) {
      long quiet = quietFor(since);
      left = Math.min(left, quiet > 0 ? quiet : HEDGE_AGAIN_NANOS);
    }
    if (left > 0) {
      TimeUnit.NANOSECONDS.timedWait(lock, left);
    }
  }

  /// Finishes the read. Attempts that started after the winner are not necessarily counted as slow.
  public void wonBy(ReadAttempt winner) {
    synchronized (lock) {
      running.stream().filter(other -> !other.slowerThan(winner)).forEach(ReadAttempt::cancel);
      won();
    }
  }

  /// Finishes the read and counts all running attempts as slow.
  public void won() {
    synchronized (lock) {
      running.forEach(ReadAttempt::overtaken);
      running.clear();
    }
  }

  public boolean cancelled() {
    synchronized (lock) {
      return cancelled;
    }
  }

  /// Cancels the read; a waiting thread gets an empty result.
  public void cancel() {
    synchronized (lock) {
      cancelled = true;
      running.forEach(ReadAttempt::cancel);
      running.clear();
      lock.notifyAll();
    }
  }
}
