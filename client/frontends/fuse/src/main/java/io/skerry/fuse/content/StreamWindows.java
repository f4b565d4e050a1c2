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
  private final long firstWindow;
  private final LongSupplier clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final byte[][] windows = new byte[WINDOWS][0];

  /// Index of the next window to read from the stream.
  private long nextWindow;

  private volatile long lastUsedNanos;
  private volatile boolean closed;

  /// See {@link OpenStreams#tryOpen}.
  StreamWindows(LongFunction<InputStream> content, long position, long size, LongSupplier clock) {
    this.firstWindow = position / WINDOW_BYTES;
    this.nextWindow = firstWindow;
    this.stream = content.apply(firstWindow * WINDOW_BYTES);
    this.size = size;
    this.clock = clock;
    this.lastUsedNanos = clock.getAsLong();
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
      while (done < length && advanceTo((position + done) / WINDOW_BYTES)) {
        long offset = position + done;
        int from = (int) (offset % WINDOW_BYTES);
        int count = Math.min(length - done, WINDOW_BYTES - from);
        MemorySegment.copy(
            windows[slot(offset / WINDOW_BYTES)], from, target, ValueLayout.JAVA_BYTE, done, count);
        done += count;
      }
      return done;
    } finally {
      lastUsedNanos = clock.getAsLong();
      lock.unlock();
    }
  }

  private boolean advanceTo(long window) {
    while (nextWindow <= window && !closed) {
      readNextWindow();
    }
    return !closed && window >= Math.max(firstWindow, nextWindow - WINDOWS);
  }

  private void readNextWindow() {
    int length = (int) Math.min(WINDOW_BYTES, size - nextWindow * WINDOW_BYTES);
    int slot = slot(nextWindow);
    boolean complete = false;
    try {
      if (windows[slot].length < length) {
        windows[slot] = new byte[length];
      }
      complete = stream.readNBytes(windows[slot], 0, length) == length;
      nextWindow++;
    } catch (IOException e) {
      // The error may concern data that is never requested. A caller that needs it falls back to a
      // direct read, which reports the error.
    } finally {
      if (!complete) {
        close();
      }
    }
  }

  private static int slot(long window) {
    return (int) (window % WINDOWS);
  }

  /// Returns whether the stream has been unused for at least `nanos`.
  boolean isIdleFor(long nanos) {
    return !lock.isLocked() && clock.getAsLong() - lastUsedNanos >= nanos;
  }

  /// Returns whether the stream has failed or been closed.
  boolean isClosed() {
    return closed;
  }

  /// Closes the stream without waiting for reads in progress.
  void close() {
    closed = true;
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
