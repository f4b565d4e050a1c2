package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.fake.FakeStorage.ReadFault;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.read.ReadCursor;
import io.skerry.client.internal.read.ReadRateTracker;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fast streams fetch several ranges per request and must return correct data even if such a
/// request fails.
@Timeout(120)
final class CoalescedReadTest {
  private static final String PATH = "/demo/file";
  private static final int RANGE = FileRange.MAX_BYTES;

  /// Exceeds the 8 ranges needed to measure the read rate. Chunk boundaries fall inside coalescible
  /// spans.
  private static final byte[] CONTENT = random(22 * RANGE + 1_234);

  private FakeCluster cluster;
  private Skerry skerry;

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  @BeforeEach
  void write() throws Exception {
    cluster = new FakeCluster();
    cluster.files().setChunkBytes(6 * RANGE);
    skerry =
        Skerry.connect(
            cluster.config().withMemoryBytes(128 << 20).withCallTimeout(Duration.ofSeconds(30)));
    CreateOptions options = CreateOptions.defaults().waitingForAllReplicas();
    try (FileWriter writer = skerry.files().create(PATH, options)) {
      writer.write(CONTENT);
    }
  }

  @AfterEach
  void close() throws Exception {
    skerry.close();
    cluster.close();
  }

  private int coalescedReads() {
    return cluster.storages().stream().mapToInt(FakeStorage::largeReads).sum();
  }

  private int corruptionReports() {
    return cluster.storages().stream().mapToInt(FakeStorage::corruptionReports).sum();
  }

  /// Rereads the file until `done` holds. On a busy machine, a stream may be too slow to coalesce.
  private void readUntil(int from, BooleanSupplier done) throws IOException {
    byte[] expected = Arrays.copyOfRange(CONTENT, from, CONTENT.length);
    do {
      try (FileReader reader = skerry.files().open(PATH)) {
        assertArrayEquals(expected, reader.stream(from).readAllBytes());
      }
    } while (!done.getAsBoolean());
  }

  @Test
  void noBlockIsFetchedTwice() throws Exception {
    readUntil(100_001, () -> coalescedReads() > 0);

    int before = coalescedReads();
    long fetched;
    long hedged;
    do {
      fetched = bytesFetched();
      hedged = skerry.statistics().hedgedReads();
      readUntil(0, () -> true);
    } while (coalescedReads() == before || skerry.statistics().hedgedReads() > hedged);
    long encrypted =
        cluster.storages().get(0).allBlocks().stream().mapToLong(ByteString::size).sum();
    assertEquals(encrypted, bytesFetched() - fetched);
    assertEquals(0, corruptionReports());
  }

  private long bytesFetched() {
    return skerry.statistics().nodes().stream().mapToLong(it -> it.bytesRead()).sum();
  }

  @Test
  void shortStreamDoesNotCoalesce() throws Exception {
    try (FileReader reader = skerry.files().open(PATH)) {
      reader.stream().readNBytes(ReadRateTracker.WINDOW_BYTES - RANGE);
    }
    assertEquals(0, coalescedReads());
  }

  @Test
  void readAheadShrinksUnderMemoryPressure() throws Exception {
    CreateOptions options = CreateOptions.defaults().overwriting().waitingForAllReplicas();
    try (FileWriter writer = skerry.files().create(PATH, options)) {
      for (int i = 0; i < 36; i++) {
        writer.write(CONTENT, 0, RANGE);
      }
    }
    try (FileReader reader = skerry.files().open(PATH)) {
      ReadCursor fastStream = pausedAfter(reader, 20);
      while (fastStream.queuedRanges() < 12) {
        fastStream.close(); // too slow on a busy machine; retry
        fastStream = pausedAfter(reader, 20);
      }
      List<ReadCursor> others = new ArrayList<>(List.of(fastStream));
      while (others.stream().mapToInt(it -> it.queuedRanges() + 1).sum() < 28) {
        others.add(pausedAfter(reader, 3));
      }
      assertTrue(pausedAfter(reader, 20).queuedRanges() < 10);
      others.forEach(ReadCursor::close);
    }
  }

  private static ReadCursor pausedAfter(FileReader reader, int ranges) throws IOException {
    InputStream stream = reader.stream();
    for (int i = 0; i < ranges; i++) {
      stream.readNBytes(RANGE);
    }
    return (ReadCursor) stream;
  }

  @ParameterizedTest
  @EnumSource(names = {"CORRUPTS_TAIL", "TRUNCATES_TAIL"})
  void reportsCorruptionInCoalescedRead(ReadFault fault) throws Exception {
    cluster.storages().forEach(storage -> storage.setReadFault(fault));
    readUntil(0, () -> corruptionReports() > 0);
  }

  @Test
  void framesSpanningRangesAreNotReportedAsCorrupt() throws Exception {
    cluster.storages().forEach(storage -> storage.setBlocksPerFrame(3));
    readUntil(0, () -> coalescedReads() > 0);
    assertEquals(0, corruptionReports());
  }

  @Test
  void fallsBackToSingleRangesWhenCoalescedReadsFail() throws Exception {
    cluster.storages().forEach(storage -> storage.setReadFault(ReadFault.FAILS_TAIL));
    readUntil(0, () -> coalescedReads() >= cluster.storages().size());
  }

  @Test
  void toleratesNodeStallingMidStream() throws Exception {
    for (FakeStorage node : cluster.storages()) {
      try (FileReader reader = skerry.files().open(PATH)) {
        InputStream stream = reader.stream();
        stream.readNBytes(ReadRateTracker.WINDOW_BYTES);
        node.setBehavior(Behavior.UNRESPONSIVE);
        assertArrayEquals(
            Arrays.copyOfRange(CONTENT, ReadRateTracker.WINDOW_BYTES, CONTENT.length),
            stream.readAllBytes());
      }
      node.setBehavior(Behavior.HEALTHY);
    }
  }

  @Test
  void closingStreamEarlyReleasesMemory() throws Exception {
    // If closing leaked a coalesced read's memory, coalescing would stop and this loop would time
    // out.
    for (int coalescedStreams = 0; coalescedStreams < 14; ) {
      int before = coalescedReads();
      try (FileReader reader = skerry.files().open(PATH)) {
        reader.stream().readNBytes(14 * RANGE);
      }
      coalescedStreams += coalescedReads() > before ? 1 : 0;
    }
  }
}
