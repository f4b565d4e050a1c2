package io.skerry.client.internal.write;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.rpc.CommitFileRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests more concurrent writers than the 4 MiB memory budget can supply with 1 MiB chunks.
@Timeout(120)
final class ManyWritersTest {
  private static final String PATH = "/demo/file";
  private static final int CHUNK = 1 << 20;

  private final FakeCluster cluster = new FakeCluster();
  private final byte[] content = new byte[CHUNK];

  ManyWritersTest() throws Exception {
    cluster.files().useLargeChunks();
    new Random(1).nextBytes(content);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private FileWriter create() throws SkerryException {
    return cluster.skerry().files().create(PATH, CreateOptions.defaults().overwriting());
  }

  private List<FileWriter> startWriters(int writers, int bytes) throws SkerryException {
    List<FileWriter> open = new ArrayList<>();
    for (int i = 0; i < writers; i++) {
      open.add(create());
      open.get(i).write(content, 0, bytes);
    }
    return open;
  }

  private int chunksOfLastCommit() {
    List<CommitFileRequest> commits = cluster.files().commits();
    return commits.get(commits.size() - 1).getChunksCount();
  }

  private int chunksOfNewFile() throws SkerryException {
    try (FileWriter writer = create()) {
      writer.write(content);
    }
    return chunksOfLastCommit();
  }

  @Test
  void writerReservesMemoryIncrementally() throws Exception {
    for (FileWriter writer : startWriters(12, 300_000)) {
      writer.close();
      assertEquals(1, chunksOfLastCommit());
    }
  }

  @Test
  void idleWritersReleaseMemoryWithoutDataLoss() throws Exception {
    int initialBytes = 400_000;
    // Create the file first: a writer that creates it would conflict with the other writers.
    chunksOfNewFile();
    List<FileWriter> idle = startWriters(16, initialBytes);

    await().atMost(Duration.ofSeconds(30)).until(() -> chunksOfNewFile() == 1);

    assertTrue(
        cluster.files().commits().stream()
            .allMatch(commit ->
                commit.getChunksList().stream().noneMatch(c -> c.getLength() == initialBytes)),
        "idle writers must not commit");
    for (FileWriter writer : idle) {
      writer.write(content, initialBytes, CHUNK - initialBytes);
      writer.close();
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        assertArrayEquals(content, reader.stream().readAllBytes());
      }
    }
  }

  @Test
  void idleWriterSurvivesStorageOutage() throws Exception {
    int initialBytes = 400_000;
    chunksOfNewFile();
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.FAILING));
    List<FileWriter> idle = startWriters(16, initialBytes);
    for (int round = 0;
        round < 3;
        // Each round lasts one request timeout, during which the writers become idle and their
        // uploads are attempted and abandoned.
        round++) {
      assertThrows(SkerryException.class, this::chunksOfNewFile);
    }
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.HEALTHY));

    for (FileWriter writer : idle) {
      writer.write(content, initialBytes, CHUNK - initialBytes);
      writer.close();
    }
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      assertArrayEquals(content, reader.stream().readAllBytes());
    }
  }

  @Test
  void oversizedCommitIsSplit() throws Exception {
    cluster.files().limitChunksPerCommit(2);
    try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
      for (int i = 0; i < 5; i++) {
        writer.write(content);
      }
    }
    assertEquals(3, cluster.files().commits().size());
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      assertEquals(5 * CHUNK, reader.stream().readAllBytes().length);
    }
  }
}
