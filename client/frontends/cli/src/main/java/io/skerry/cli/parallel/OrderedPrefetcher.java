package io.skerry.cli.parallel;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.FutureTask;

/// Runs fetches concurrently and consumes their results in submission order on the caller's thread.
/// A failure is thrown in that order too, and cancels all later fetches. Not thread-safe.
public final class OrderedPrefetcher implements AutoCloseable {
  private final int maxPending;
  private final ArrayDeque<FutureTask<Continuation>> pending = new ArrayDeque<>();

  /// The concurrent part of a task.
  public interface Fetch {
    Continuation run() throws IOException;
  }

  /// The sequential part of a task, run after those of all earlier tasks.
  public interface Continuation {
    void run() throws IOException;
  }

  /// Creates a prefetcher with at most `maxPending` unconsumed fetches.
  public OrderedPrefetcher(int maxPending) {
    this.maxPending = maxPending;
  }

  /// Starts a fetch, first consuming the oldest one if the limit is reached.
  public void add(Fetch fetch) throws IOException {
    if (pending.size() == maxPending) {
      consumeOldest();
    }
    FutureTask<Continuation> task = new FutureTask<>(fetch::run);
    pending.addLast(task);
    Thread.ofPlatform().daemon().name("fetch").start(task);
  }

  /// Consumes all remaining results.
  @Override
  public void close() throws IOException {
    while (!pending.isEmpty()) {
      consumeOldest();
    }
  }

  private void consumeOldest() throws IOException {
    try {
      TaskResults.await(pending.removeFirst()).run();
    } catch (IOException | RuntimeException | Error e) {
      pending.forEach(task -> task.cancel(true));
      pending.clear();
      throw e;
    }
  }
}
