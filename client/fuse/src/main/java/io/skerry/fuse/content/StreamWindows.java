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

/// The last few mebibytes of a stream, for threads that ask for them nearly in order. Whoever wants
/// more than has been read reads on; the stream fetches ahead by itself.
final class StreamWindows {
  /// As long as the ranges of a stream, which then opens each right here.
  static final int WINDOW_BYTES = 1 << 20;

  static final int WINDOWS = 3;

  private final InputStream stream;
  private final long size;
  private final long first;
  private final LongSupplier clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final byte[][] windows = new byte[WINDOWS][0];

  /// Number of the window at which the stream stands.
  private long next;

  private volatile long usedAt;
  private volatile boolean ended;

  /// See {@link OpenStreams#begin}.
  StreamWindows(LongFunction<InputStream> content, long position, long size, LongSupplier clock) {
    this.first = position / WINDOW_BYTES;
    this.next = first;
    this.stream = content.apply(first * WINDOW_BYTES);
    this.size = size;
    this.clock = clock;
    this.usedAt = clock.getAsLong();
  }

  /// Fills the target with a stretch that lies within the file.
  ///
  /// @param timeout with others who read on; the stream has deadlines for each of its ranges only
  /// @return how many of its first bytes; not all if they are gone or the stream has ended, none if
  ///   others hold it too long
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
      // It may be about bytes that nobody wants. Whoever does want them is told when he asks alone.
    } finally {
      if (!whole) {
        end();
      }
    }
  }

  private static int slot(long window) {
    return (int) (window % WINDOWS);
  }

  /// Whether nobody reads, nor has for so long.
  boolean rests(long nanos) {
    return !lock.isLocked() && clock.getAsLong() - usedAt >= nanos;
  }

  /// Whether it has failed or was ended.
  boolean ended() {
    return ended;
  }

  /// Waits for no read.
  void end() {
    ended = true;
    if (lock.tryLock()) {
      Arrays.fill(windows, new byte[0]); // its file may stay open
      lock.unlock();
    }
    try {
      stream.close();
    } catch (IOException e) {
      // Nothing is lost of what was only read.
    }
  }
}
