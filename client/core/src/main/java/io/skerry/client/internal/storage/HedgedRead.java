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

/// The members that are asked for a range: the best one, the next one when it fails, and the next
/// one beside it when it is silent for longer than it mostly is (hedged requests: Dean and Barroso,
/// "The Tail at Scale", 2013).
public final class HedgedRead {
  /// When as many nodes are asked twice as may be, there is room for one more a little later.
  private static final long HEDGE_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final BlockRequest request;
  private final StorageNodeTracker nodes;
  private final Deque<ChunkReplica> order;

  /// Guards the attempts, too.
  private final Object lock;

  /// Whether something has happened in another race of the same lock that ends the waiting.
  private final BooleanSupplier elsewhere;

  private final List<ReadAttempt> running = new ArrayList<>();
  private boolean cancelled;

  /// Once only: on a thin line that is full, rivals are as silent as the first.
  private boolean overdrawn;

  /// Once only, too: the one that is ahead may hang.
  private boolean dropped;

  private HedgedRead(
      BlockRequest request, StorageNodeTracker nodes, Object lock, BooleanSupplier elsewhere) {
    this.elsewhere = elsewhere;
    this.lock = lock;
    this.request = request;
    this.nodes = nodes;
    this.order = new ArrayDeque<>(nodes.readOrder(request.members()));
  }

  /// Asks the best member; nothing waits here.
  public static HedgedRead start(BlockRequest request, StorageNodeTracker nodes) {
    return new HedgedRead(request, nodes, new Object(), () -> false).started();
  }

  /// The same for other blocks that are waited for only until this race is {@link #decided}.
  ///
  /// @param sibling whether another race that was begun so has an answer; that ends a wait, too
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

  /// Whether an answer waits to be taken, or nobody wants one any more.
  public boolean decided() {
    synchronized (lock) {
      return cancelled || running.stream().anyMatch(ReadAttempt::answered);
    }
  }

  /// Whether every member has had its turn.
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

  /// Waits until a member has sent all or has failed, and asks further ones meanwhile.
  ///
  /// @param since when somebody began to wait for the range, as of System.nanoTime()
  /// @return empty when no member is left, or nobody wants the range any more
  public Optional<ReadAttempt> next(long since) throws InterruptedException {
    return next(since, /* alone= */ false);
  }

  /// The same for somebody who has another way to the bytes.
  ///
  /// @return empty, too, when the last member is in trouble, or silent for longer than it mostly is
  public Optional<ReadAttempt> nextUnlessSlow(long since) throws InterruptedException {
    return next(since, /* alone= */ true);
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

  /// Rivals that were asked before the line showed itself full only take from the one that is
  /// ahead.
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
      return false; // the line is this client's own: a rival would only take from it
    }
    if (!overdrawn && last.hangs(since)) {
      overdrawn = true;
      nodes.hedges().overdraw();
      return true;
    }
    return quietFor(since) <= 0 && nodes.hedges().trySpend();
  }

  /// How much longer the member that was asked last may be silent without a rival.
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

  /// The range is there; who was asked after the winner need not have been slow.
  public void wonBy(ReadAttempt winner) {
    synchronized (lock) {
      running.stream().filter(other -> !other.slowerThan(winner)).forEach(ReadAttempt::cancel);
      won();
    }
  }

  /// The range is there, and whoever still runs was slower.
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

  /// Ends it; whoever waits for it goes away empty.
  public void cancel() {
    synchronized (lock) {
      cancelled = true;
      running.forEach(ReadAttempt::cancel);
      running.clear();
      lock.notifyAll();
    }
  }
}
