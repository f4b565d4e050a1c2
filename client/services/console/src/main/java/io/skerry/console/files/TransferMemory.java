package io.skerry.console.files;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.net.HeapBudget;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits the heap that transfers hold outside the library's own budget. Instances draw on one
/// pool, because all users share the heap. Each instance may use only a part of it, so that one
/// user's stalled transfers do not block the others. Thread-safe.
final class TransferMemory {
  private static final int SHARE_BYTES = 16 << 20;
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);
  private static final Semaphore USERS = newPool(HeapBudget.bytes() / 4);
  private static final Semaphore VISITORS = newPool(HeapBudget.bytes() / 8);

  private final Semaphore share = new Semaphore(SHARE_BYTES, true);
  private final Semaphore pool;

  private TransferMemory(Semaphore pool) {
    this.pool = pool;
  }

  static TransferMemory forUser() {
    return new TransferMemory(USERS);
  }

  /// Draws on another pool, so that the visitors of share links cannot block users.
  static TransferMemory forVisitors() {
    return new TransferMemory(VISITORS);
  }

  private static Semaphore newPool(long bytes) {
    return new Semaphore(Math.clamp(bytes, SHARE_BYTES, Integer.MAX_VALUE), true);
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
    acquire(share, bytes);
    try {
      acquire(pool, bytes);
    } catch (IOException e) {
      share.release(bytes);
      throw e;
    }
    return () -> {
      pool.release(bytes);
      share.release(bytes);
    };
  }

  private static void acquire(Semaphore memory, int bytes) throws IOException {
    try {
      if (!memory.tryAcquire(bytes, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new SkerryException(
            ErrorCode.BUSY, "", "Too many transfers are in progress; try again");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the transfer was interrupted");
    }
  }
}
