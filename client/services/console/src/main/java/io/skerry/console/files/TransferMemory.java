package io.skerry.console.files;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Limits the heap that transfers hold outside the library's own budget. An instance is one party's
/// share of a pool: a user's uploads or downloads in all sessions, or the visitors of one link. A
/// party that already holds memory must leave at least as much free as it holds, so stalled
/// transfers do not block a party that has none. Thread-safe.
final class TransferMemory {
  private static final int SHARE_BYTES = 16 << 20;
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);
  private static final Pool USERS = new Pool(HeapBudget.bytes() / 4, MAX_WAIT);
  private static final Pool VISITORS = new Pool(HeapBudget.bytes() / 8, MAX_WAIT);

  /// By user. An entry lasts while a session refers to it.
  private static final Cache<String, TransferMemory> UPLOADS =
      Caffeine.newBuilder().weakValues().build();

  private static final Cache<String, TransferMemory> DOWNLOADS =
      Caffeine.newBuilder().weakValues().build();

  private final Pool pool;

  /// Guarded by the pool.
  private long held;

  /// Memory that parties share. Its monitor guards all amounts.
  static final class Pool {
    private final Duration maxWait;
    private long free;

    Pool(long bytes, Duration maxWait) {
      this.maxWait = maxWait;
      free = Math.max(bytes, 2L * SHARE_BYTES);
    }
  }

  TransferMemory(Pool pool) {
    this.pool = pool;
  }

  static TransferMemory forUploads(String user) {
    return UPLOADS.get(user, _ -> new TransferMemory(USERS));
  }

  static TransferMemory forDownloads(String user) {
    return DOWNLOADS.get(user, _ -> new TransferMemory(USERS));
  }

  /// Draws on another pool, so that the visitors of share links cannot block users.
  static TransferMemory forVisitors() {
    return new TransferMemory(VISITORS);
  }

  /// Memory that is reserved until it is closed, exactly once.
  interface Reservation extends AutoCloseable {
    @Override
    void close();
  }

  /// Waits for memory.
  ///
  /// @throws SkerryException BUSY if none becomes free in time
  Reservation reserve(int bytes) throws IOException {
    long deadline = System.nanoTime() + pool.maxWait.toNanos();
    synchronized (pool) {
      while (!fits(bytes)) {
        awaitRelease(deadline);
      }
      add(bytes);
    }
    return () -> {
      synchronized (pool) {
        add(-bytes);
        pool.notifyAll();
      }
    };
  }

  private boolean fits(int bytes) {
    long after = held + bytes;
    return held == 0 ? bytes <= pool.free : after <= Math.min(SHARE_BYTES, pool.free - bytes);
  }

  private void add(int bytes) {
    held += bytes;
    pool.free -= bytes;
  }

  private void awaitRelease(long deadline) throws IOException {
    long remaining = deadline - System.nanoTime();
    if (remaining <= 0) {
      throw new SkerryException(
          ErrorCode.BUSY, "", "Too many transfers are in progress; try again");
    }
    try {
      TimeUnit.NANOSECONDS.timedWait(pool, remaining);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the transfer was interrupted");
    }
  }
}
