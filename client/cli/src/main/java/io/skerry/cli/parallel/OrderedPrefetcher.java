package io.skerry.cli.parallel;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.FutureTask;

/// Runs fetches concurrently and consumes their results in submission order on the caller's thread.
/// A failure is thrown in that order too, and cancels all later fetches. Not thread-safe.
public final class OrderedPrefetcher implements AutoCloseable {
  private final int width;
  private final ArrayDeque<FutureTask<Use>> fetching = new ArrayDeque<>();

  /// The concurrent part of a task.
  public interface Fetch {
    Use run() throws IOException;
  }

  /// The sequential part of a task, run after those of all earlier tasks.
  public interface Use {
    void run() throws IOException;
  }

  /// Creates a prefetcher with at most `maxPending` unconsumed fetches.
  public OrderedPrefetcher(int width) {
    this.width = width;
  }

  /// Starts a fetch, first consuming the oldest one if the limit is reached.
  public void add(Fetch fetch) throws IOException {
    if (fetching.size() == width) {
      useOldest();
    }
    FutureTask<Use> task = new FutureTask<>(fetch::run);
    fetching.addLast(task);
    Thread.ofPlatform().daemon().name("fetch").start(task);
  }

  /// Consumes all remaining results.
  @Override
  public void close() throws IOException {
    while (!fetching.isEmpty()) {
      useOldest();
    }
  }

  private void useOldest() throws IOException {
    try {
      TaskResults.await(fetching.removeFirst()).run();
    } catch (IOException | RuntimeException | Error e) {
      fetching.forEach(task -> task.cancel(true));
      fetching.clear();
      throw e;
    }
  }
}
