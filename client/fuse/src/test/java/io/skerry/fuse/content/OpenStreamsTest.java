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

/// Windows over streams of an array.
@Timeout(60)
final class OpenStreamsTest {
  private static final byte[] FILE = new byte[7 * WINDOW_BYTES + 12_345];

  static {
    new Random(1).nextBytes(FILE);
  }

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger open = new AtomicInteger();
  private final OpenStreams streams = new OpenStreams(now::get);
  private Step beforeRead = () -> {};

  private interface Step {
    void run() throws IOException;
  }

  /// Gives little at a time, as a file in many pieces does.
  private InputStream from(long position) {
    open.incrementAndGet();
    return new FilterInputStream(new ByteArrayInputStream(FILE, (int) position, FILE.length)) {
      private boolean closed;

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        beforeRead.run();
        return super.read(bytes, offset, Math.min(length, 300_000));
      }

      @Override
      public void close() {
        open.addAndGet(closed ? 0 : -1);
        closed = true;
      }
    };
  }

  private StreamWindows begin(long position) {
    return requireNonNull(streams.tryOpen(this::from, position, FILE.length));
  }

  /// How many bytes came; they are the file's.
  private static int copied(StreamWindows windows, int position, int length)
      throws InterruptedException {
    byte[] target = new byte[length];
    int count = windows.copy(position, MemorySegment.ofArray(target), Duration.ZERO);
    assertArrayEquals(
        Arrays.copyOfRange(FILE, position, position + count), Arrays.copyOf(target, count));
    return count;
  }

  @Test
  void requestsThatOvertakeEachOtherAreServedToTheEnd() throws Exception {
    int length = 700_001;
    StreamWindows windows = begin(WINDOW_BYTES + 5);
    for (int at = WINDOW_BYTES + 5; at < FILE.length; at += 2 * length) {
      for (int position : new int[] {at + length, at}) {
        int wanted = Math.min(length, FILE.length - position);
        assertEquals(wanted, copied(windows, position, wanted), "at " + position);
      }
    }
  }

  @Test
  void whatLiesBeforeTheWindowsIsNotServed() throws Exception {
    StreamWindows windows = begin(WINDOW_BYTES);
    assertEquals(0, copied(windows, WINDOW_BYTES - 1, 10), "before the stream began");
    assertEquals(10, copied(windows, (1 + WINDOWS) * WINDOW_BYTES, 10));
    assertEquals(0, copied(windows, 2 * WINDOW_BYTES - 1, 10), "its array has a later window");
    assertEquals(10, copied(windows, 2 * WINDOW_BYTES, 10));
  }

  @Test
  void aStreamThatFailsEndsAndServesNothingOfHalfAWindow() throws Exception {
    StreamWindows windows = begin(0);
    assertEquals(10, copied(windows, 0, 10));
    AtomicInteger reads = new AtomicInteger();
    beforeRead =
        () -> {
          if (reads.incrementAndGet() == 2) {
            throw new IOException("no copy can be read");
          }
        };
    assertEquals(4, copied(windows, WINDOW_BYTES - 4, 10));
    assertEquals(0, copied(windows, WINDOW_BYTES, 10));
    assertTrue(windows.isClosed());
    assertEquals(0, open.get());
  }

  @Test
  void streamsAreBoundedAndThoseThatRestMakeWay() throws Exception {
    StreamWindows busy = begin(0);
    StreamWindows resting = begin(0);
    for (int i = 2; i < MAX_STREAMS; i++) {
      begin(0);
    }
    now.set(IDLE_TIMEOUT_NANOS - 1);
    assertNull(streams.tryOpen(this::from, 0, FILE.length));
    assertEquals(10, copied(busy, 0, 10));

    now.set(IDLE_TIMEOUT_NANOS);
    begin(0);
    assertEquals(2, open.get());
    assertEquals(0, copied(resting, 0, 10));
    assertEquals(10, copied(busy, 10, 10));
  }

  @Test
  void aStreamThatWaitsDoesNotRestAndIsEndedWithoutWaiting() throws Exception {
    CompletableFuture<Boolean> waits = new CompletableFuture<>();
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    beforeRead =
        () -> {
          waits.complete(true);
          answered.join();
        };
    StreamWindows windows = begin(0);
    FutureTask<Integer> read = new FutureTask<>(() -> copied(windows, 0, 10));
    Thread.ofPlatform().daemon().start(read);
    waits.get();
    assertEquals(0, copied(windows, 10, 10), "others wait no longer than they want to");

    now.set(IDLE_TIMEOUT_NANOS);
    begin(0);
    assertFalse(windows.isClosed());
    windows.close();
    assertEquals(1, open.get());
    answered.complete(true);
    assertEquals(0, read.get());
  }
}
