package io.skerry.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.rpc.CommitFileRequest;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests writing and reading file data against three fake storage nodes.
@Timeout(120)
final class ContentTest {
  private static final String PATH = "/demo/file";

  private FakeCluster cluster;
  private FakeFiles files;
  private List<FakeStorage> storages;
  private List<FakeServer> servers;
  private Skerry skerry;

  @SuppressWarnings("NullAway.Init")
  ContentTest() {}

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster();
    files = cluster.files();
    storages = cluster.storages();
    servers = cluster.servers();
    skerry = cluster.skerry();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private void write(byte[] content) throws SkerryException {
    try (FileWriter writer = skerry.files().create(PATH, CreateOptions.defaults().overwriting())) {
      writer.write(content);
    }
  }

  private byte[] read() throws Exception {
    try (FileReader reader = skerry.files().open(PATH)) {
      return reader.stream().readAllBytes();
    }
  }

  private void roundTrip(int length) throws Exception {
    byte[] content = bytes(length);
    write(content);
    assertArrayEquals(content, read());
  }

  @Test
  void p1AllSizesRoundTripWithThreeReplicas() throws Exception {
    for (int length : new int[] {0, 1, 4095, 4096, 4097, 262_144, 262_145, 3_000_000}) {
      roundTrip(length);
    }
    assertTrue(storages.get(0).chunks() > 10);
    assertEquals(storages.get(0).chunks(), storages.get(2).chunks());
    files.commits().stream()
        .flatMap(commit -> commit.getChunksList().stream())
        .forEach(chunk -> assertEquals(3, chunk.getReceiptsCount()));
  }

  @Test
  void p4StorageNodesSeeOnlyCiphertext() throws Exception {
    byte[] content = new byte[100_000];
    Arrays.fill(content, (byte) 'x');
    write(content);
    ByteString marker = ByteString.copyFromUtf8("xxxxxxxx");
    for (ByteString block : storages.get(0).allBlocks()) {
      for (int i = 0; i + marker.size() <= block.size(); i++) {
        assertFalse(block.substring(i, i + marker.size()).equals(marker));
      }
    }
  }

  @Test
  void p1WriteToleratesOneFailingNode() throws Exception {
    storages.get(1).setBehavior(Behavior.FAILING);
    roundTrip(1_000_000);
    assertEquals(0, storages.get(1).chunks());
    assertEquals(2, files.commits().get(0).getChunks(0).getReceiptsCount());
  }

  /// `ChunkUploadTest` checks which timeout ends the wait.
  @Test
  void p1UnresponsiveNodeCausesBoundedDelay() throws Exception {
    storages.get(1).setBehavior(Behavior.UNRESPONSIVE);
    roundTrip(600_000);
    assertEquals(2, files.commits().get(0).getChunks(0).getReceiptsCount());
  }

  @Test
  void p1MismatchedReceiptIsIgnored() throws Exception {
    storages.get(0).setBehavior(Behavior.CORRUPTING);
    write(bytes(10_000));
    assertEquals(2, files.commits().get(0).getChunks(0).getReceiptsCount());
  }

  @Test
  void hardClientReportsDataThatEveryNodeHasLost() throws Exception {
    write(bytes(10_000));
    storages.forEach(storage -> storage.setBehavior(Behavior.CORRUPTING));
    var config = cluster.config().withCallTimeout(Duration.ofMillis(200));
    try (Skerry hard = Skerry.connect(config.withHardRetries(line -> {}));
        FileReader reader = hard.files().open(PATH)) {
      assertThrows(SkerryException.class, () -> reader.stream().readAllBytes());
    }
  }

  @Test
  void p1WriteWithTooFewReplicasFailsAndLeavesNoFile() {
    storages.get(0).setBehavior(Behavior.FAILING);
    storages.get(1).setBehavior(Behavior.FAILING);
    SkerryException e = assertThrows(SkerryException.class, () -> write(bytes(10_000)));
    assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, e.errorCode());
    assertTrue(String.valueOf(e.getMessage()).contains("s1: not serving"));
    assertEquals(List.of(), files.commits());
    assertFalse(files.exists());
  }

  @Test
  void p1StreamedChunkIsRetriedWithNewId() throws Exception {
    byte[] content = bytes(1_900_000);
    files.useStreamedChunks();
    storages.get(0).setBehavior(Behavior.FAILING);
    storages.get(1).setBehavior(Behavior.FAILING);
    try (FileWriter writer = skerry.files().create(PATH, CreateOptions.defaults())) {
      writer.write(content, 0, 1_600_000);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> storages.get(0).rejectedWrites() > 0 && storages.get(1).rejectedWrites() > 0);
      storages.get(0).setBehavior(Behavior.HEALTHY);
      storages.get(1).setBehavior(Behavior.HEALTHY);
      writer.write(content, 1_600_000, 300_000);
    }
    assertArrayEquals(content, read());
    assertTrue(files.commits().get(0).getChunks(0).getChunk().getLow() > 1);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"SLOW", "EMPTY_FRAMES"}) // these affect only reads
  void p1StreamedChunksTolerateOneFaultyNode(Behavior behavior) throws Exception {
    files.useStreamedChunks();
    storages.get(1).setBehavior(behavior);
    roundTrip(5_500_000);
    int replicas = behavior == Behavior.HEALTHY ? 3 : 2;
    assertEquals(3, files.commits().get(0).getChunksCount());
    assertEquals(replicas, files.commits().get(0).getChunks(0).getReceiptsCount());
  }

  @Test
  void p3CorruptReplicaIsSkippedAndReported() throws Exception {
    byte[] content = bytes(600_000);
    write(content);
    storages.get(0).setBehavior(Behavior.CORRUPTING);
    storages.get(1).setBehavior(Behavior.CORRUPTING);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          assertArrayEquals(content, read());
          return storages.get(0).corruptionReports() + storages.get(1).corruptionReports() > 0;
        });
    assertEquals(0, storages.get(2).corruptionReports());
  }

  @Test
  void p1WriteSkipsNodeWithFailedConnection() throws Exception {
    servers.get(1).close();
    for (int i = 0; i < 5; i++) {
      roundTrip(1_000 + i);
      files.useStreamedChunks();
      roundTrip(1_500_000 + i);
    }
    assertEquals(2, files.commits().get(9).getChunks(0).getReceiptsCount());
  }

  @Test
  void p1SmallChunkIsRetriedWithNewId() throws Exception {
    byte[] content = bytes(5_000);
    storages.get(0).setBehavior(Behavior.FAILING);
    storages.get(1).setBehavior(Behavior.FAILING);
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try {
      Future<?> written =
          executor.submit(() -> {
            write(content);
            return true;
          });
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> storages.get(0).rejectedWrites() > 0 && storages.get(1).rejectedWrites() > 0);
      storages.get(0).setBehavior(Behavior.HEALTHY);
      storages.get(1).setBehavior(Behavior.HEALTHY);
      assertEquals(true, written.get());
    } finally {
      executor.shutdownNow();
    }
    assertArrayEquals(content, read());
    assertTrue(files.commits().get(0).getChunks(0).getChunk().getLow() > 1);
  }

  @Test
  void p1WaitingForAllReplicasSkipsOnlyFailedNodes() throws Exception {
    CreateOptions allReplicas = CreateOptions.defaults().overwriting().waitingForAllReplicas();
    try (FileWriter writer = skerry.files().create(PATH, allReplicas)) {
      writer.write(bytes(1_000));
    }
    assertEquals(3, files.commits().get(0).getChunks(0).getReceiptsCount());
    storages.get(1).setBehavior(Behavior.FAILING);
    try (FileWriter writer = skerry.files().create(PATH, allReplicas)) {
      writer.write(bytes(1_000));
    }
    assertEquals(2, files.commits().get(1).getChunks(0).getReceiptsCount());
  }

  @Test
  void editorWaitsForAllReplicasIfRequested() throws Exception {
    storages.get(1).setBehavior(Behavior.UNRESPONSIVE);
    FileEditor editor = skerry.files().edit(PATH, CreateOptions.defaults().waitingForAllReplicas());
    editor.write(0, bytes(1_000), 0, 1_000);
    long start = System.nanoTime();
    editor.close();
    // A lower bound: the 5 s stall timeout applies instead of the 2 s allowed for stragglers.
    assertTrue(Duration.ofNanos(System.nanoTime() - start).toSeconds() >= 3);
  }

  @Test
  void p3OverwriteIsAtomic() throws Exception {
    write(bytes(1000));
    byte[] next = bytes(500_000);
    write(next);
    CommitFileRequest commit = files.commits().get(1);
    assertTrue(commit.getReplace());
    assertEquals(2, files.commits().size());
    assertArrayEquals(next, read());
  }

  @Test
  void p3AnAbortedWriterChangesNothing() throws Exception {
    byte[] content = bytes(1000);
    write(content);
    FileWriter writer = skerry.files().create(PATH, CreateOptions.defaults().overwriting());
    writer.write(bytes(300_000));
    writer.abort();
    assertArrayEquals(content, read());
  }

  @Test
  void p2SyncMakesWritesVisible() throws Exception {
    byte[] content = bytes(10_000);
    try (FileWriter writer = skerry.files().create(PATH, CreateOptions.defaults())) {
      writer.write(content, 0, 5_000);
      writer.sync();
      assertArrayEquals(Arrays.copyOf(content, 5_000), read());
      writer.write(content, 5_000, 5_000);
    }
    assertArrayEquals(content, read());
  }

  @Test
  void p3ReaderFailsInsteadOfSwitchingVersion() throws Exception {
    write(bytes(1000));
    try (FileReader reader = skerry.files().open(PATH)) {
      write(bytes(2000));
      storages.forEach(storage -> storage.setBehavior(Behavior.FAILING));
      SkerryException e =
          assertThrows(SkerryException.class, () -> reader.read(0, new byte[10], 0, 10));
      assertEquals(ErrorCode.VERSION_CONFLICT, e.errorCode());
    }
  }

  @Test
  void p4CorruptBlocksAreReadFromAnotherNode() throws Exception {
    byte[] content = bytes(800_000);
    write(content);
    storages.get(0).setBehavior(Behavior.CORRUPTING);
    storages.get(1).setBehavior(Behavior.CORRUPTING);
    assertArrayEquals(content, read());
  }

  @Test
  void readToleratesFailingAndUnresponsiveNodes() throws Exception {
    byte[] content = bytes(800_000);
    write(content);
    storages.get(0).setBehavior(Behavior.FAILING);
    storages.get(2).setBehavior(Behavior.UNRESPONSIVE);
    assertArrayEquals(content, read());
  }

  @Test
  void readErrorNamesFailedNodes() throws Exception {
    write(bytes(1000));
    storages.forEach(storage -> storage.setBehavior(Behavior.FAILING));
    SkerryException e = assertThrows(SkerryException.class, this::read);
    assertEquals(ErrorCode.UNAVAILABLE, e.errorCode());
    assertTrue(String.valueOf(e.getMessage()).contains("s2: chunk not found"));
  }

  @Test
  void holesReadAsZeros() throws Exception {
    byte[] content = bytes(10_000);
    write(content);
    files.prependHole(5_000_000);
    byte[] actual = read();
    assertEquals(5_010_000, actual.length);
    assertArrayEquals(new byte[5_000_000], Arrays.copyOf(actual, 5_000_000));
    assertArrayEquals(content, Arrays.copyOfRange(actual, 5_000_000, actual.length));
  }

  @Test
  void anyPositionCanBeRead() throws Exception {
    byte[] content = bytes(1_500_000);
    write(content);
    Random random = new Random(3);
    try (FileReader reader = skerry.files().open(PATH)) {
      for (int i = 0; i < 50; i++) {
        int from = random.nextInt(content.length);
        byte[] part = new byte[1 + random.nextInt(300_000)];
        int count = reader.read(from, part, 0, part.length);
        assertEquals(Math.min(part.length, content.length - from), count);
        assertArrayEquals(
            Arrays.copyOfRange(content, from, from + count), Arrays.copyOf(part, count));
      }
      assertEquals(-1, reader.read(content.length, new byte[1], 0, 1));
    }
  }

  @Test
  void manyWritersDoNotDeadlockOnSmallMemoryBudget() throws Exception {
    List<FileWriter> open = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      open.add(skerry.files().create(PATH, CreateOptions.defaults().overwriting()));
    }
    byte[] data = bytes(100_000);
    for (int round = 0; round < 3; round++) {
      for (FileWriter writer : open) {
        writer.write(data);
      }
    }
    for (FileWriter writer : open) {
      writer.close();
      writer.close();
    }
    assertEquals(24, files.commits().size());
  }

  @Test
  void readerSupportsConcurrentStreams() throws Exception {
    byte[] content = bytes(2_000_000);
    write(content);
    ExecutorService threads = Executors.newFixedThreadPool(6);
    List<Future<byte[]>> results = new ArrayList<>();
    try (FileReader reader = skerry.files().open(PATH)) {
      for (int i = 0; i < 6; i++) {
        results.add(threads.submit(() -> reader.stream().readAllBytes()));
      }
      for (Future<byte[]> result : results) {
        assertArrayEquals(content, result.get());
      }
    } finally {
      threads.shutdownNow();
    }
    assertTrue(skerry.statistics().nodes().stream().mapToLong(n -> n.bytesRead()).sum() > 0);
  }

  @Test
  void writerKeepsItsDataAfterAFailedUpload() throws Exception {
    FileWriter writer = skerry.files().create(PATH, CreateOptions.defaults());
    storages.forEach(storage -> storage.setBehavior(Behavior.FAILING));
    writer.write(bytes(1000));
    assertThrows(SkerryException.class, writer::sync);
    storages.forEach(storage -> storage.setBehavior(Behavior.HEALTHY));
    writer.close();
    try (FileReader reader = skerry.files().open(PATH)) {
      assertArrayEquals(bytes(1000), reader.stream().readAllBytes());
    }
  }
}
