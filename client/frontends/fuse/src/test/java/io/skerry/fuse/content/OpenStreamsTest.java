package io.skerry.fuse.content;

import static io.skerry.fuse.content.OpenStreams.IDLE_TIMEOUT_NANOS;
import static io.skerry.fuse.content.OpenStreams.MAX_STREAMS;
import static io.skerry.fuse.content.StreamWindows.WINDOWS;
import static io.skerry.fuse.content.StreamWindows.WINDOW_BYTES;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests read-ahead windows over in-memory streams.
@Timeout(60)
final class OpenStreamsTest {
  private static final byte[] FILE = new byte[7 * WINDOW_BYTES + 12_345];

  static {
    new Random(1).nextBytes(FILE);
  }

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger openCount = new AtomicInteger();
  private final OpenStreams streams = new OpenStreams(now::get);
  private Hook beforeRead = () -> {};

  private interface Hook {
    void run() throws IOException;
  }

  /// Opens a stream that returns short reads, like a file with many extents.
  private InputStream streamAt(long position) {
    openCount.incrementAndGet();
    return new FilterInputStream(new ByteArrayInputStream(FILE, (int) position, FILE.length)) {
      private boolean closed;

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        beforeRead.run();
        return super.read(bytes, offset, Math.min(length, 300_000));
      }

      @Override
      public void close() {
        openCount.addAndGet(closed ? 0 : -1);
        closed = true;
      }
    };
  }

  private StreamWindows openAt(long position) {
    return requireNonNull(streams.tryOpen(this::streamAt, position, FILE.length));
  }

  /// Reads a range, verifies the data and returns the number of bytes read.
  private static int readAndVerify(StreamWindows windows, int position, int length)
      throws InterruptedException {
    byte[] target = new byte[length];
    int count = windows.copy(position, MemorySegment.ofArray(target), Duration.ZERO);
    assertArrayEquals(
        Arrays.copyOfRange(FILE, position, position + count), Arrays.copyOf(target, count));
    return count;
  }

  @Test
  void servesOutOfOrderReadsUpToEndOfFile() throws Exception {
    int length = 700_001;
    StreamWindows windows = openAt(WINDOW_BYTES + 5);
    for (int at = WINDOW_BYTES + 5; at < FILE.length; at += 2 * length) {
      for (int position : new int[] {at + length, at}) {
        int expected = Math.min(length, FILE.length - position);
        assertEquals(expected, readAndVerify(windows, position, expected), "at " + position);
      }
    }
  }

  @Test
  void readsBeforeOldestWindowMiss() throws Exception {
    StreamWindows windows = openAt(WINDOW_BYTES);
    assertEquals(0, readAndVerify(windows, WINDOW_BYTES - 1, 10), "before the start of the stream");
    assertEquals(10, readAndVerify(windows, (1 + WINDOWS) * WINDOW_BYTES, 10));
    assertEquals(
        0,
        readAndVerify(windows, 2 * WINDOW_BYTES - 1, 10),
        "the buffer was reused for a later window");
    assertEquals(10, readAndVerify(windows, 2 * WINDOW_BYTES, 10));
  }

  @Test
  void failedStreamClosesAndDiscardsPartialWindow() throws Exception {
    StreamWindows windows = openAt(0);
    assertEquals(10, readAndVerify(windows, 0, 10));
    AtomicInteger reads = new AtomicInteger();
    beforeRead =
        () -> {
          if (reads.incrementAndGet() == 2) {
            throw new IOException("read failed");
          }
        };
    assertEquals(4, readAndVerify(windows, WINDOW_BYTES - 4, 10));
    assertEquals(0, readAndVerify(windows, WINDOW_BYTES, 10));
    assertTrue(windows.isClosed());
    assertEquals(0, openCount.get());
  }

  @Test
  void streamsAreBoundedAndIdleOnesAreEvicted() throws Exception {
    StreamWindows busy = openAt(0);
    StreamWindows idle = openAt(0);
    for (int i = 2; i < MAX_STREAMS; i++) {
      openAt(0);
    }
    now.set(IDLE_TIMEOUT_NANOS - 1);
    assertNull(streams.tryOpen(this::streamAt, 0, FILE.length));
    assertEquals(10, readAndVerify(busy, 0, 10));

    now.set(IDLE_TIMEOUT_NANOS);
    openAt(0);
    assertEquals(2, openCount.get());
    assertEquals(0, readAndVerify(idle, 0, 10));
    assertEquals(10, readAndVerify(busy, 10, 10));
  }

  @Test
  void blockedStreamIsNotIdleAndClosesImmediately() throws Exception {
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    CompletableFuture<Boolean> unblock = new CompletableFuture<>();
    beforeRead =
        () -> {
          blocked.complete(true);
          unblock.join();
        };
    StreamWindows windows = openAt(0);
    FutureTask<Integer> read = new FutureTask<>(() -> readAndVerify(windows, 0, 10));
    Thread.ofPlatform().daemon().start(read);
    blocked.get();
    assertEquals(0, readAndVerify(windows, 10, 10), "a concurrent read honors its timeout");

    now.set(IDLE_TIMEOUT_NANOS);
    openAt(0);
    assertFalse(windows.isClosed());
    windows.close();
    assertEquals(1, openCount.get());
    unblock.complete(true);
    assertEquals(0, read.get());
  }
}
