package io.skerry.client.internal.content;

import io.skerry.client.internal.time.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// The threads that write the files of all batches of a client, and the bound on what they hold.
public final class BatchWriters {
  /// Files under way, and so commands that the service can commit together.
  public static final int FILES = 64;

  /// Of the client's memory: a small file is there twice, plain and sealed.
  private static final int MEMORY_PARTS = 8;

  /// Has a task for each share at most.
  private final Executor threads = Timers.daemons("skerry-batch", FILES, Integer.MAX_VALUE);

  private final Semaphore shares = new Semaphore(FILES, true);
  private final long shareBytes;

  public BatchWriters(long memoryBytes) {
    this.shareBytes = memoryBytes / MEMORY_PARTS / FILES;
  }

  /// Waits for room for a file of so many bytes, and begins to write it.
  public <T> CompletableFuture<T> start(int bytes, Supplier<T> writing)
      throws InterruptedException {
    int taken = (int) Math.min(FILES, 1 + bytes / shareBytes);
    shares.acquire(taken);
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return writing.get();
          } finally {
            shares.release(taken);
          }
        },
        threads);
  }
}
