package io.skerry.fuse.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// P2: the kernel may cache a reply only if no invalidation raced with it.
final class KernelCacheTest {
  private static final int ENTRY_NANOS = 48;
  private static final int ATTRIBUTE_NANOS = 52;
  private static final int GETATTR_NANOS = 24;
  private static final NodeAttributes FILE =
      new NodeAttributes(
          77, 5, 5, 0100644, 1, 1, 1, 0, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);

  private final Sink sink = new Sink();
  private final KernelCache cache = new KernelCache(sink, () -> sink.now);
  private final Reply reply = new Reply(MemorySegment.ofArray(new byte[4096]), Duration.ZERO);

  /// Records all writes.
  private static final class Sink implements FuseChannel {
    private final List<MemorySegment> written = new ArrayList<>();
    private long now = System.nanoTime();
    private long writeNanos;

    @Override
    public long read(MemorySegment request) {
      return -1;
    }

    @Override
    public boolean write(MemorySegment response) {
      now += writeNanos;
      return written.add(MemorySegment.ofArray(response.toArray(ValueLayout.JAVA_BYTE)));
    }

    @Override
    public FuseChannel openClone() {
      return this;
    }

    @Override
    public FuseChannel sharedView() {
      return this;
    }

    @Override
    public void close() {}

    int nanos(int offset) {
      return written.get(written.size() - 1).get(Layouts.INT, offset);
    }
  }

  private static long inOneMinute() {
    return System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
  }

  @Test
  void attributesAreCachedForRemainingLease() throws IOException {
    reply.clear(cache.generation());
    long deadline = inOneMinute();
    reply.cacheAttributes(9, deadline);
    reply.entry(9, FILE);
    sink.now = deadline - 200;
    cache.send(sink, reply, 5, 0);
    assertEquals(0, sink.nanos(ENTRY_NANOS));
    assertEquals(200, sink.nanos(ATTRIBUTE_NANOS));

    reply.clear(cache.generation());
    reply.cacheAttributes(9, inOneMinute());
    reply.attributesWithTimeout(FILE);
    cache.send(sink, reply, 6, 0);
    assertTrue(sink.nanos(GETATTR_NANOS) > 0);

    reply.clear(cache.generation());
    reply.attributesWithTimeout(FILE);
    cache.send(sink, reply, 7, 0);
    assertEquals(0, sink.nanos(GETATTR_NANOS), "the timeout must not leak into the next reply");
  }

  @Test
  void concurrentInvalidationDisablesAttributeCaching() throws IOException {
    reply.clear(cache.generation());
    reply.cacheAttributes(9, inOneMinute());
    reply.entry(9, FILE);
    cache.advanceGeneration();
    cache.send(sink, reply, 5, 0);
    assertEquals(0, sink.nanos(ATTRIBUTE_NANOS));

    reply.clear(cache.generation());
    reply.cacheAttributes(9, System.nanoTime() - 1);
    reply.attributesWithTimeout(FILE);
    assertFalse(reply.isCacheable());
  }

  @Test
  void concurrentInvalidationDisablesDentryCaching() throws IOException {
    List<Integer> timeouts = new ArrayList<>();
    for (boolean invalidated : List.of(false, true)) {
      reply.clear(cache.generation());
      reply
          .entry(9, FILE)
          .cacheDentries(
              Duration.ofNanos(77), inOneMinute(), () -> timeouts.add(sink.nanos(ENTRY_NANOS)));
      if (invalidated) {
        cache.advanceGeneration();
      }
      cache.send(sink, reply, 5, 0);
    }

    assertEquals(List.of(77, 0), timeouts);
  }

  @Test
  void expiredLeaseDisablesCaching() throws IOException {
    reply.cacheAttributes(9, inOneMinute());
    reply.entry(9, FILE).cacheDentries(Duration.ofNanos(77), inOneMinute(), () -> {});
    sink.now = inOneMinute();
    cache.send(sink, reply, 5, 0);
    assertEquals(1, sink.written.size());
    assertEquals(0, sink.nanos(ENTRY_NANOS));
    assertEquals(0, sink.nanos(ATTRIBUTE_NANOS));
  }

  @Test
  void slowSendInvalidatesAttributes() throws IOException {
    reply.cacheAttributes(9, inOneMinute());
    reply.attributesWithTimeout(FILE);
    sink.writeNanos = TimeUnit.MILLISECONDS.toNanos(150);
    cache.send(sink, reply, 5, 0);
    assertEquals(2, sink.written.size());
    assertEquals(9, sink.written.getLast().get(Layouts.LONG, 16));
  }

  @Test
  void listingEntriesAreCachedUnlessInvalidated() throws IOException {
    Reply.DirectoryEntry entry = new Reply.DirectoryEntry(77, "f", 8);
    for (int nanos : List.of(77, 0)) {
      reply.clear(0);
      for (int i = 0; i < 2; i++) {
        reply.leasedEntry(9, FILE);
        reply.directoryEntry(entry, i, 4096);
      }
      reply.cacheDentries(Duration.ofNanos(77), inOneMinute(), () -> {});
      cache.send(sink, reply, 5, 0);
      for (int offset : List.of(0, entry.bytesWithNode())) {
        assertEquals(nanos, sink.nanos(offset + ENTRY_NANOS));
        assertEquals(nanos, sink.nanos(offset + ATTRIBUTE_NANOS));
      }
      cache.advanceGeneration();
    }
  }

  @Test
  void dentryInvalidationEncodesNameAsUtf8() {
    cache.invalidateDentry(9, "ö").join();

    MemorySegment notification = sink.written.getFirst();
    assertEquals(35, notification.get(Layouts.INT, 0));
    assertEquals(3, notification.get(Layouts.INT, 4));
    assertEquals(9, notification.get(Layouts.LONG, 16));
    assertEquals(2, notification.get(Layouts.INT, 24));
    assertEquals("ö", notification.getString(32));
  }

  @Test
  void attributeInvalidationPreservesPages() throws IOException {
    assertTrue(cache.invalidateAttributes(9));
    MemorySegment notification = sink.written.get(0);
    assertEquals(40, notification.byteSize());
    assertEquals(2, notification.get(Layouts.INT, 4));
    assertEquals(0, notification.get(Layouts.LONG, 8));
    assertEquals(9, notification.get(Layouts.LONG, 16));
    assertEquals(-1, notification.get(Layouts.LONG, 24));
  }
}
