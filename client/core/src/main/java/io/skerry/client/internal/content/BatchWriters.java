package io.skerry.client.internal.content;

import io.skerry.client.internal.time.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// The thread pool and memory limit shared by all batch creations of a client.
public final class BatchWriters {
  /// Maximum number of files in flight, and thus of commands that the server can commit together.
  public static final int FILES = 64;

  /// The fraction of client memory to use. Each file is buffered twice, as plaintext and
  /// ciphertext.
  private static final int MEMORY_PARTS = 8;

  /// Holds at most one task per permit.
  private final Executor threads = Timers.daemons("skerry-batch", FILES, Integer.MAX_VALUE);

  private final Semaphore shares = new Semaphore(FILES, true);
  private final long shareBytes;

  public BatchWriters(long memoryBytes) {
    this.shareBytes = memoryBytes / MEMORY_PARTS / FILES;
  }

  /// Waits until a file of this size fits within the limit, then starts writing it.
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
