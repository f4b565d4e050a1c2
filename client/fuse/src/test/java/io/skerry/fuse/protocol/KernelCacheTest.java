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

/// P2: the kernel keeps only what was not taken back while it was on its way.
final class KernelCacheTest {
  private static final int ENTRY_NANOS = 48;
  private static final int ATTRIBUTE_NANOS = 52;
  private static final int KNOWN_NANOS = 24;
  private static final NodeAttributes FILE =
      new NodeAttributes(
          77, 5, 5, 0100644, 1, 1, 1, 0, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);

  private final Sink sink = new Sink();
  private final KernelCache memory = new KernelCache(sink, () -> sink.now);
  private final Reply reply = new Reply(MemorySegment.ofArray(new byte[4096]), Duration.ZERO);

  /// Remembers what is written.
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

    int nanos(int at) {
      return written.get(written.size() - 1).get(Layouts.INT, at);
    }
  }

  private static long later() {
    return System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
  }

  @Test
  void attributesAreKeptForWhatIsLeftOfTheirTime() throws IOException {
    reply.clear(memory.generation());
    long until = later();
    reply.cacheAttributes(9, until);
    reply.entry(9, FILE);
    sink.now = until - 200;
    memory.send(sink, reply, 5, 0);
    assertEquals(0, sink.nanos(ENTRY_NANOS));
    assertEquals(200, sink.nanos(ATTRIBUTE_NANOS));

    reply.clear(memory.generation());
    reply.cacheAttributes(9, later());
    reply.attributesWithTimeout(FILE);
    memory.send(sink, reply, 6, 0);
    assertTrue(sink.nanos(KNOWN_NANOS) > 0);

    reply.clear(memory.generation());
    reply.attributesWithTimeout(FILE);
    memory.send(sink, reply, 7, 0);
    assertEquals(0, sink.nanos(KNOWN_NANOS), "the next answer says nothing of it");
  }

  @Test
  void anAnswerThatATakingBackHasOvertakenAllowsNothing() throws IOException {
    reply.clear(memory.generation());
    reply.cacheAttributes(9, later());
    reply.entry(9, FILE);
    memory.advanceGeneration();
    memory.send(sink, reply, 5, 0);
    assertEquals(0, sink.nanos(ATTRIBUTE_NANOS));

    reply.clear(memory.generation());
    reply.cacheAttributes(9, System.nanoTime() - 1);
    reply.attributesWithTimeout(FILE);
    assertFalse(reply.isCacheable());
  }

  @Test
  void aNameIsKeptUnlessItsAnswerWasOvertaken() throws IOException {
    List<Integer> told = new ArrayList<>();
    for (boolean overtaken : List.of(false, true)) {
      reply.clear(memory.generation());
      reply
          .entry(9, FILE)
          .cacheDentries(Duration.ofNanos(77), later(), () -> told.add(sink.nanos(ENTRY_NANOS)));
      if (overtaken) {
        memory.advanceGeneration();
      }
      memory.send(sink, reply, 5, 0);
    }

    assertEquals(List.of(77, 0), told);
  }

  @Test
  void anAnswerThatHasOutlivedItsLeaseAllowsNothing() throws IOException {
    reply.cacheAttributes(9, later());
    reply.entry(9, FILE).cacheDentries(Duration.ofNanos(77), later(), () -> {});
    sink.now = later();
    memory.send(sink, reply, 5, 0);
    assertEquals(1, sink.written.size());
    assertEquals(0, sink.nanos(ENTRY_NANOS));
    assertEquals(0, sink.nanos(ATTRIBUTE_NANOS));
  }

  @Test
  void attributesThatWereLongOnTheirWayAreTakenBack() throws IOException {
    reply.cacheAttributes(9, later());
    reply.attributesWithTimeout(FILE);
    sink.writeNanos = TimeUnit.MILLISECONDS.toNanos(150);
    memory.send(sink, reply, 5, 0);
    assertEquals(2, sink.written.size());
    assertEquals(9, sink.written.getLast().get(Layouts.LONG, 16));
  }

  @Test
  void entriesOfAListingAreKeptWithTheirAttributesUnlessOvertaken() throws IOException {
    Reply.DirectoryEntry entry = new Reply.DirectoryEntry(77, "f", 8);
    for (int nanos : List.of(77, 0)) {
      reply.clear(0);
      for (int i = 0; i < 2; i++) {
        reply.leasedEntry(9, FILE);
        reply.directoryEntry(entry, i, 4096);
      }
      reply.cacheDentries(Duration.ofNanos(77), later(), () -> {});
      memory.send(sink, reply, 5, 0);
      for (int at : List.of(0, entry.bytesWithNode())) {
        assertEquals(nanos, sink.nanos(at + ENTRY_NANOS));
        assertEquals(nanos, sink.nanos(at + ATTRIBUTE_NANOS));
      }
      memory.advanceGeneration();
    }
  }

  @Test
  void aNameIsDroppedByItsBytes() {
    memory.invalidateDentry(9, "ö").join();

    MemorySegment notice = sink.written.getFirst();
    assertEquals(35, notice.get(Layouts.INT, 0));
    assertEquals(3, notice.get(Layouts.INT, 4));
    assertEquals(9, notice.get(Layouts.LONG, 16));
    assertEquals(2, notice.get(Layouts.INT, 24));
    assertEquals("ö", notice.getString(32));
  }

  @Test
  void theKernelIsToldOfANodeWithoutItsPages() throws IOException {
    assertTrue(memory.invalidateAttributes(9));
    MemorySegment notice = sink.written.get(0);
    assertEquals(40, notice.byteSize());
    assertEquals(2, notice.get(Layouts.INT, 4));
    assertEquals(0, notice.get(Layouts.LONG, 8));
    assertEquals(9, notice.get(Layouts.LONG, 16));
    assertEquals(-1, notice.get(Layouts.LONG, 24));
  }
}
