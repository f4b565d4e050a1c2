package io.skerry.cli.parallel;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.FutureTask;

/// Fetches several things at a time, and uses them one after the other on the caller's thread. A
/// failure shows in its turn, and nothing behind it is used.
public final class OrderedPrefetcher implements AutoCloseable {
  private final int width;
  private final ArrayDeque<FutureTask<Use>> fetching = new ArrayDeque<>();

  /// Runs beside others; answers what is to be done in order.
  public interface Fetch {
    Use run() throws IOException;
  }

  /// Runs when all before it have.
  public interface Use {
    void run() throws IOException;
  }

  /// @param width how many are fetched and not yet used, at most
  public OrderedPrefetcher(int width) {
    this.width = width;
  }

  /// Uses the oldest first if there is no room.
  public void add(Fetch fetch) throws IOException {
    if (fetching.size() == width) {
      useOldest();
    }
    FutureTask<Use> task = new FutureTask<>(fetch::run);
    fetching.addLast(task);
    Thread.ofPlatform().daemon().name("fetch").start(task);
  }

  /// Uses the rest.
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
