package io.skerry.client.internal.content;

import io.skerry.client.internal.time.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// The thread pool and memory limit shared by all batch creations of a client.
public final class BatchWriters {
  /// Maximum number of files in flight, and thus of commands that the server can commit together.
  public static final int MAX_CONCURRENT_FILES = 64;

  /// The fraction of client memory to use. Each file is buffered twice, as plaintext and
  /// ciphertext.
  private static final int MEMORY_DIVISOR = 8;

  /// Holds at most one task per permit.
  private final Executor threads =
      Timers.newPool("skerry-batch", MAX_CONCURRENT_FILES, Integer.MAX_VALUE);

  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_FILES, true);
  private final long bytesPerPermit;

  public BatchWriters(long memoryBytes) {
    this.bytesPerPermit = memoryBytes / MEMORY_DIVISOR / MAX_CONCURRENT_FILES;
  }

  /// Waits until a file of this size fits within the limit, then starts writing it.
  public <T> CompletableFuture<T> start(int bytes, Supplier<T> task) throws InterruptedException {
    int needed = (int) Math.min(MAX_CONCURRENT_FILES, 1 + bytes / bytesPerPermit);
    permits.acquire(needed);
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return task.get();
          } finally {
            permits.release(needed);
          }
        },
        threads);
  }
}
