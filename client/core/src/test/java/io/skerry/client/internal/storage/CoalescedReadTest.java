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
import io.skerry.client.fake.FakeStorage.Mood;
import io.skerry.client.fake.FakeStorage.Trick;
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

/// Fast streams ask for several ranges in one call, and get the same bytes whatever comes of it.
@Timeout(120)
final class CoalescedReadTest {
  private static final String PATH = "/demo/file";
  private static final int RANGE = FileRange.MAX_BYTES;

  /// The pace is known after 8 ranges; chunks end amid what a call could fetch.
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
    cluster.files().chunkBytes(6 * RANGE);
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

  private int longReads() {
    return cluster.storages().stream().mapToInt(FakeStorage::longReads).sum();
  }

  private int doubts() {
    return cluster.storages().stream().mapToInt(FakeStorage::doubts).sum();
  }

  /// Again and again, since a stream on a busy machine may be too slow for long calls.
  private void readUntil(int from, BooleanSupplier enough) throws IOException {
    byte[] expected = Arrays.copyOfRange(CONTENT, from, CONTENT.length);
    do {
      try (FileReader reader = skerry.files().open(PATH)) {
        assertArrayEquals(expected, reader.stream(from).readAllBytes());
      }
    } while (!enough.getAsBoolean());
  }

  @Test
  void nothingIsAskedForTwice() throws Exception {
    readUntil(100_001, () -> longReads() > 0);

    int before = longReads();
    long fetched;
    long hedged;
    do {
      fetched = fetched();
      hedged = skerry.statistics().hedgedReads();
      readUntil(0, () -> true);
    } while (longReads() == before || skerry.statistics().hedgedReads() > hedged);
    long encrypted =
        cluster.storages().get(0).allBlocks().stream().mapToLong(ByteString::size).sum();
    assertEquals(encrypted, fetched() - fetched);
    assertEquals(0, doubts());
  }

  private long fetched() {
    return skerry.statistics().nodes().stream().mapToLong(it -> it.bytesRead()).sum();
  }

  @Test
  void aShortStreamMakesNoLongCall() throws Exception {
    try (FileReader reader = skerry.files().open(PATH)) {
      reader.stream().readNBytes(ReadRateTracker.WINDOW_BYTES - RANGE);
    }
    assertEquals(0, longReads());
  }

  @Test
  void fastStreamsFetchFarAheadOnlyWhileMemoryIsPlenty() throws Exception {
    CreateOptions options = CreateOptions.defaults().overwriting().waitingForAllReplicas();
    try (FileWriter writer = skerry.files().create(PATH, options)) {
      for (int i = 0; i < 36; i++) {
        writer.write(CONTENT, 0, RANGE);
      }
    }
    try (FileReader reader = skerry.files().open(PATH)) {
      ReadCursor far = pausedAfter(reader, 20);
      while (far.queuedRanges() < 12) {
        far.close(); // the machine was busy
        far = pausedAfter(reader, 20);
      }
      List<ReadCursor> others = new ArrayList<>(List.of(far));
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
  @EnumSource(names = {"DAMAGES_FAR_ON", "TRUNCATES_FAR_ON"})
  void aNodeThatCheatsOnlyInLongCallsIsFoundOut(Trick trick) throws Exception {
    cluster.storages().forEach(storage -> storage.trick(trick));
    readUntil(0, () -> doubts() > 0);
  }

  @Test
  void framesThatReachIntoTheNextRangeAreNobodysFault() throws Exception {
    cluster.storages().forEach(storage -> storage.frameBlocks(3));
    readUntil(0, () -> longReads() > 0);
    assertEquals(0, doubts());
  }

  @Test
  void rangesAskForThemselvesWhenEveryNodeFailsALongCall() throws Exception {
    cluster.storages().forEach(storage -> storage.trick(Trick.FAILS_FAR_ON));
    readUntil(0, () -> longReads() >= cluster.storages().size());
  }

  @Test
  void aNodeThatFallsSilentIsOvertaken() throws Exception {
    for (FakeStorage silent : cluster.storages()) {
      try (FileReader reader = skerry.files().open(PATH)) {
        InputStream stream = reader.stream();
        stream.readNBytes(ReadRateTracker.WINDOW_BYTES);
        silent.mood(Mood.SILENT);
        assertArrayEquals(
            Arrays.copyOfRange(CONTENT, ReadRateTracker.WINDOW_BYTES, CONTENT.length),
            stream.readAllBytes());
      }
      silent.mood(Mood.WELL);
    }
  }

  @Test
  void streamsThatAreClosedMidwayGiveTheirMemoryBack() throws Exception {
    // If each kept that of one long call, no more would be made and this would not end.
    for (int withLongCalls = 0; withLongCalls < 14; ) {
      int before = longReads();
      try (FileReader reader = skerry.files().open(PATH)) {
        reader.stream().readNBytes(14 * RANGE);
      }
      withLongCalls += longReads() > before ? 1 : 0;
    }
  }
}
