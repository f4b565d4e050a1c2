package io.skerry.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.internal.layout.FileRange;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests memory use and read-ahead of partially consumed streams.
@Timeout(120)
final class PausedStreamsTest {
  private static final String PATH = "/demo/file";

  /// Writes the test file and returns its chunk count.
  private static int write(FakeCluster cluster) throws SkerryException {
    int before = cluster.storages().get(0).chunks();
    CreateOptions options = CreateOptions.defaults().overwriting().waitingForAllReplicas();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(new byte[3_000_000]);
    }
    return cluster.storages().get(0).chunks() - before;
  }

  @Test
  void pausedStreamsDoNotStarveWriters() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().useLargeChunks();
      int chunks = write(cluster);
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        for (int i = 0; i < 40; i++) {
          assertEquals(0, reader.stream().read());
        }
        assertEquals(chunks, write(cluster));
      }
    }
  }

  @Test
  void manyStreamsProgressWithinMemoryBudget() throws Exception {
    byte[] content = new byte[1_200_000];
    new Random(1).nextBytes(content);
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().useLargeChunks();
      FileSystem files = cluster.skerry().files();
      try (FileWriter writer =
          files.create(PATH, CreateOptions.defaults().waitingForAllReplicas())) {
        writer.write(content);
      }
      try (FileReader reader = files.open(PATH)) {
        List<InputStream> streams = new ArrayList<>();
        long buffered = 0;
        for (int i = 0; i < 20; i++) {
          streams.add(reader.stream());
          assertEquals(content[0], (byte) streams.get(i).read());
          buffered += streams.get(i).available();
        }
        assertTrue(buffered <= cluster.config().memoryBytes(), buffered + " bytes");
        byte[] rest = Arrays.copyOfRange(content, 1, content.length);
        assertArrayEquals(rest, streams.get(19).readAllBytes());

        int fullRange = streams.get(0).available();
        streams.get(0).close();
        InputStream next = reader.stream();
        assertEquals(content[0], (byte) next.read());
        assertEquals(
            fullRange, next.available(), "closing the first stream must release its memory");
      }
    }
  }

  @Test
  void fullReadAheadLeavesMemoryForOtherStreams() throws Exception {
    int range = FileRange.MAX_BYTES;
    try (FakeCluster cluster = new FakeCluster();
        Skerry skerry = Skerry.connect(cluster.config().withMemoryBytes(64 << 20))) {
      cluster.files().useLargeChunks();
      try (FileWriter writer = skerry.files().create(PATH, CreateOptions.defaults())) {
        writer.write(new byte[7 * range]);
      }
      try (FileReader reader = skerry.files().open(PATH)) {
        List<InputStream> streams = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          streams.add(reader.stream());
          assertEquals(2 * range + 1, streams.get(i).readNBytes(2 * range + 1).length);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> bytesFetched(skerry) >= 4L * 6 * range);
        for (int i = 4; i < 12; i++) {
          streams.add(reader.stream());
          assertEquals(0, streams.get(i).read());
        }
        assertEquals(range - 1, streams.get(8).available());
        assertEquals(
            (256 << 10) - 1,
            streams.get(11).available(),
            "an exhausted budget must reduce the range size");
      }
    }
  }

  private static long bytesFetched(Skerry skerry) {
    return skerry.statistics().nodes().stream().mapToLong(it -> it.bytesRead()).sum();
  }

  @Test
  void closedStreamThrowsInsteadOfReportingEof() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      write(cluster);
      FileSystem files = cluster.skerry().files();
      try (FileReader reader = files.open(PATH)) {
        InputStream stream = reader.stream();
        stream.close();
        assertThrows(SkerryException.class, stream::read);
      }
    }
  }

  @Test
  void skippingLimitsReadAhead() throws Exception {
    byte[] content = new byte[3_000_000];
    new Random(1).nextBytes(content);
    try (FakeCluster cluster = new FakeCluster()) {
      FileSystem files = cluster.skerry().files();
      try (FileWriter writer = files.create(PATH, CreateOptions.defaults())) {
        writer.write(content);
      }
      try (FileReader reader = files.open(PATH)) {
        InputStream stream = reader.stream(100_000);
        assertEquals(content[100_000], (byte) stream.read());
        assertEquals(10, stream.skip(10));
        assertEquals(content[100_011], (byte) stream.read());
        assertEquals(2_000_000, stream.skip(2_000_000));
        assertEquals(content[2_100_012], (byte) stream.read());
        long fetched = bytesFetched(cluster.skerry());
        assertTrue(fetched < 300_000, fetched + " bytes");

        assertArrayEquals(
            Arrays.copyOfRange(content, 2_100_013, 2_900_000), stream.readNBytes(799_987));
        assertEquals(100_000, stream.skip(Long.MAX_VALUE));
        assertEquals(-1, stream.read());
      }
    }
  }
}
