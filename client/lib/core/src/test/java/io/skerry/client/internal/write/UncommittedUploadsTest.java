package io.skerry.client.internal.write;

import static java.util.stream.Collectors.toSet;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.UncommittedReplicaSet;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests how uncommitted chunks are reported, released, and handled after session expiry.
final class UncommittedUploadsTest {
  private static final int CHUNK_BYTES = 256 * 1024;

  private final FakeSessions sessions = new FakeSessions(600);

  @Test
  void idleSessionReportsReplicaSetsUntilCommit() throws Exception {
    sessions.setIdleMillis(3_600_000);
    CreateOptions options = CreateOptions.defaults().waitingForAllReplicas();
    try (FakeCluster cluster = new FakeCluster(sessions);
        FileWriter writer = cluster.skerry().files().create("/demo/file", options)) {
      cluster.storages().get(2).setBehavior(Behavior.FAILING);
      writer.write(new byte[3 * CHUNK_BYTES]);
      cluster.storages().get(2).setBehavior(Behavior.HEALTHY);
      writer.write(new byte[3 * CHUNK_BYTES]);

      int before = sessions.renewed();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              sessions.renewals().stream().skip(before).filter(RenewSessionRequest::getIdle).count()
                  > 1);
      assertEquals(Set.of(List.of(1, 2), List.of(1, 2, 3)), reportedReplicaSets());

      writer.sync();
      await().atMost(Duration.ofMinutes(1)).until(() -> reportedReplicaSets().isEmpty());
    }
  }

  @Test
  void inFlightChunkIsReuploadedAfterSessionExpiry() throws Exception {
    byte[] content = new byte[CHUNK_BYTES + 1];
    new Random(1).nextBytes(content);
    try (FakeCluster cluster = new FakeCluster(sessions)) {
      FileSystem files = cluster.skerry().files();
      FileWriter writer = files.create("/demo/file", CreateOptions.defaults());
      writer.write(content);
      long lastOfOldSession = cluster.files().allocated();

      loseSession(files);
      writer.close();

      NewChunk first = cluster.files().commits().get(0).getChunks(0);
      assertTrue(first.getChunk().getLow() > lastOfOldSession, first::toString);
      try (FileReader reader = files.open("/demo/file")) {
        assertArrayEquals(content, reader.stream().readAllBytes());
      }
    }
  }

  @Test
  void writerFailsEarlyAfterLosingChunksWithSession() throws Exception {
    try (FakeCluster cluster = new FakeCluster(sessions)) {
      FileSystem files = cluster.skerry().files();
      FileWriter writer = files.create("/demo/file", CreateOptions.defaults());
      writer.write(new byte[3 * CHUNK_BYTES]);
      loseSession(files);

      var lost = assertThrows(SkerryException.class, () -> writer.write(new byte[3 * CHUNK_BYTES]));
      assertEquals(ErrorCode.NOT_ALLOCATED, lost.errorCode());
      assertThrows(SkerryException.class, () -> writer.write(1), "the error is sticky");
    }
  }

  @Test
  void abortReleasesOnlyUncommittedChunks() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      FileWriter writer = cluster.skerry().files().create("/demo/file", CreateOptions.defaults());
      writer.write(new byte[CHUNK_BYTES]);
      writer.sync();
      writer.write(new byte[3 * CHUNK_BYTES]);
      writer.abort();

      await().atMost(Duration.ofMinutes(1)).until(() -> released(cluster).size() >= 3);
      long committed = cluster.files().commits().get(0).getChunks(0).getChunk().getLow();
      assertEquals(Set.of(committed + 1, committed + 2, committed + 3), released(cluster));
    }
  }

  @Test
  void abortedCreateReleasesFileKey() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster
          .skerry()
          .files()
          .create("/demo/file", CreateOptions.defaults().creatingOnCommit())
          .abort();

      await().atMost(Duration.ofMinutes(1)).until(() -> !cluster.sessions().releases().isEmpty());
      assertEquals(1, cluster.sessions().releases().get(0).getKeysCount());
      assertEquals(Set.of(), released(cluster), "the chunk must be kept for reuse");
    }
  }

  private static Set<Long> released(FakeCluster cluster) {
    return cluster.sessions().releases().stream()
        .flatMap(request -> request.getChunksList().stream())
        .map(ChunkId::getLow)
        .collect(toSet());
  }

  private void loseSession(FileSystem files) {
    sessions.expire();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          files.create("/demo/file", CreateOptions.defaults().overwriting()).abort();
          return sessions.opened() == 2;
        });
  }

  private Set<List<Integer>> reportedReplicaSets() {
    return sessions.renewals().get(sessions.renewed() - 1).getUncommittedList().stream()
        .map(UncommittedReplicaSet::getNodesList)
        .collect(toSet());
  }
}
