package io.skerry.fuse.content;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/// A ring buffer of the last few MiB of a read-ahead stream, shared by threads that read almost
/// sequentially. A thread that needs data beyond the buffer advances the stream.
final class StreamWindows {
  /// Matches the stream's range size, so each range is decrypted directly into a window.
  static final int WINDOW_BYTES = 1 << 20;

  static final int WINDOWS = 3;

  private final InputStream stream;
  private final long size;
  private final long first;
  private final LongSupplier clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final byte[][] windows = new byte[WINDOWS][0];

  /// Index of the next window to read from the stream.
  private long next;

  private volatile long usedAt;
  private volatile boolean ended;

  /// See {@link OpenStreams#tryOpen}.
  StreamWindows(LongFunction<InputStream> content, long position, long size, LongSupplier clock) {
    this.first = position / WINDOW_BYTES;
    this.next = first;
    this.stream = content.apply(first * WINDOW_BYTES);
    this.size = size;
    this.clock = clock;
    this.usedAt = clock.getAsLong();
  }

  /// Copies a range that lies within the file into `target`.
  ///
  /// @param timeout how long to wait for other threads that are advancing the stream, which has
  ///   only per-range deadlines
  /// @return the number of leading bytes copied: short if the data was evicted or the stream is
  ///   closed, 0 on timeout
  int copy(long position, MemorySegment target, Duration timeout) throws InterruptedException {
    int length = (int) target.byteSize();
    if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      return 0;
    }
    try {
      int done = 0;
      while (done < length && reach((position + done) / WINDOW_BYTES)) {
        long at = position + done;
        int from = (int) (at % WINDOW_BYTES);
        int count = Math.min(length - done, WINDOW_BYTES - from);
        MemorySegment.copy(
            windows[slot(at / WINDOW_BYTES)], from, target, ValueLayout.JAVA_BYTE, done, count);
        done += count;
      }
      return done;
    } finally {
      usedAt = clock.getAsLong();
      lock.unlock();
    }
  }

  private boolean reach(long window) {
    while (next <= window && !ended) {
      readOn();
    }
    return !ended && window >= Math.max(first, next - WINDOWS);
  }

  private void readOn() {
    int length = (int) Math.min(WINDOW_BYTES, size - next * WINDOW_BYTES);
    int slot = slot(next);
    boolean whole = false;
    try {
      if (windows[slot].length < length) {
        windows[slot] = new byte[length];
      }
      whole = stream.readNBytes(windows[slot], 0, length) == length;
      next++;
    } catch (IOException e) {
      // The error may concern data that is never requested. A caller that needs it falls back to a
      // direct read, which reports the error.
    } finally {
      if (!whole) {
        end();
      }
    }
  }

  private static int slot(long window) {
    return (int) (window % WINDOWS);
  }

  /// Returns whether the stream has been unused for at least `nanos`.
  boolean rests(long nanos) {
    return !lock.isLocked() && clock.getAsLong() - usedAt >= nanos;
  }

  /// Returns whether the stream has failed or been closed.
  boolean ended() {
    return ended;
  }

  /// Closes the stream without waiting for reads in progress.
  void end() {
    ended = true;
    if (lock.tryLock()) {
      Arrays.fill(windows, new byte[0]); // free the buffers; the file may stay open
      lock.unlock();
    }
    try {
      stream.close();
    } catch (IOException e) {
      // Failing to close an input stream loses no data.
    }
  }
}
