package io.skerry.worker.task;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.EncodeTask;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.NodeAddress;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// P6: a chunk with three replicas is encoded into nine shards, and faulty nodes cannot corrupt
/// them.
@Timeout(60)
final class P6ErasureCodingTaskTest {
  private static final String PATH = "/demo/file";
  private static final ErasureScheme SCHEME = new ErasureScheme(6, 3);
  private static final int FIRST_SHARD = 1_000;

  /// Shard n is stored on node n + 1.
  private static final List<ChunkGrant> SHARDS =
      IntStream.range(0, SCHEME.shards())
          .mapToObj(
              n -> grant(ChunkId.newBuilder().setHigh(1).setLow(FIRST_SHARD + n).build(), n + 1))
          .toList();

  private final FakeCluster cluster = new FakeCluster();
  private final byte[] content = new byte[ErasureScheme.MIN_CHUNK_BYTES];

  P6ErasureCodingTaskTest() throws Exception {
    new Random(1).nextBytes(content);
    cluster.files().useLargeChunks();
    CreateOptions options = CreateOptions.defaults().waitingForAllReplicas();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(content);
    }
    while (cluster.storages().size() < SCHEME.shards()) {
      cluster.addStorage();
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static ChunkGrant grant(ChunkId chunk, int... nodes) {
    ChunkGrant.Builder grant = ChunkGrant.newBuilder().setChunk(chunk);
    IntStream.of(nodes).forEach(node -> grant.addMembers(MemberMac.newBuilder().setNode(node)));
    return grant.build();
  }

  private void setBehavior(Behavior behavior, int... nodes) {
    IntStream.of(nodes).forEach(node -> cluster.storages().get(node - 1).setBehavior(behavior));
  }

  /// Runs an erasure coding task for the file's chunk.
  ///
  /// @param members the nodes that store replicas; nodes 1, 2 and 3 are tried in that order
  private void encode(int... members) throws SkerryException {
    NewChunk chunk = cluster.files().commits().get(0).getChunks(0);
    EncodeTask.Builder task =
        EncodeTask.newBuilder()
            .setSource(grant(chunk.getChunk(), members))
            .setLength(chunk.getLength())
            .setCiphertextDigest(chunk.getCiphertextDigest())
            .setBlockBytes(FakeFiles.BLOCK_BYTES)
            .setDataShards(SCHEME.data())
            .setParityShards(SCHEME.parity())
            .addAllWriteGrants(SHARDS)
            .addAllReadGrants(SHARDS);
    for (NodeAddress node : cluster.files().nodes()) {
      task.addNodes(
          node.toBuilder().setUp(node.getNode() == 1).setSite(node.getNode() == 3 ? "far" : ""));
    }
    cluster.tasks().setTask(task.build());
    try (var stores = new StoreRegistry("test", Role.WORKER, Optional.empty())) {
      assertEquals(
          WorkerTasks.Result.ENCODED,
          new WorkerTasks(cluster.skerry(), stores).runNext(1).result());
    }
  }

  private byte[] readShards() throws IOException {
    try (FileReader reader = openShards()) {
      return reader.stream().readAllBytes();
    }
  }

  private byte[] readShards(int length) throws IOException {
    try (FileReader reader = openShards()) {
      byte[] first = new byte[length];
      reader.read(0, first, 0, length);
      return first;
    }
  }

  private FileReader openShards() throws IOException {
    cluster
        .files()
        .rewriteOpenReplies(reply -> {
          reply
              .addErasureCodedChunksBuilder()
              .setChunk(reply.getGrantsBuilder(0).clearMembers().getChunk())
              .setFirstShard(SHARDS.get(0).getChunk())
              .setDataShards(SCHEME.data())
              .setParityShards(SCHEME.parity());
          return reply.addAllGrants(SHARDS);
        });
    return cluster.skerry().files().open(PATH);
  }

  @Test
  void encodedChunkSurvivesLossOfThreeShards() throws IOException {
    encode(2);

    assertArrayEquals(content, readShards());
    setBehavior(Behavior.FAILING, 1, 4, 6);
    assertArrayEquals(content, readShards());
    setBehavior(Behavior.HEALTHY, 4);
    setBehavior(Behavior.FAILING, 7);
    assertArrayEquals(content, readShards());
  }

  @Test
  void hungShardReadsAreHedged() throws IOException {
    encode(2);
    setBehavior(Behavior.FAILING, 1);
    setBehavior(Behavior.UNRESPONSIVE, 7, 8);

    assertArrayEquals(Arrays.copyOf(content, 10), readShards(10));

    assertTrue(cluster.skerry().statistics().hedgedReads() >= 2);
  }

  @Test
  void slowShardIsUsedIfHedgedReadsFail() throws IOException {
    encode(2);
    setBehavior(Behavior.FAILING, 1, 8, 9);
    setBehavior(Behavior.SLOW, 2);

    assertArrayEquals(Arrays.copyOf(content, 10), readShards(10));
  }

  @Test
  void identicallyForgedReplicasAreSkipped() throws IOException {
    cluster.storages().get(0).forge();
    cluster.storages().get(1).forge();

    encode(1, 2, 3);

    assertArrayEquals(content, readShards());
  }

  @Test
  void soleForgedReplicaIsNotEncoded() {
    cluster.storages().get(0).forge();

    String error = String.valueOf(assertThrows(SkerryException.class, () -> encode(1)));

    assertTrue(error.contains("s1: digest mismatch"), error);
    assertEquals(0, cluster.tasks().shardCommits());
  }

  @Test
  void readSucceedsWithThreeForgedShards() throws IOException {
    encode(2);
    IntStream.of(0, 2, 6).forEach(shard -> cluster.storages().get(shard).forge());

    assertArrayEquals(content, readShards());
    IntStream.of(1, 3, 4, 5, 7, 8)
        .forEach(shard -> assertEquals(0, cluster.storages().get(shard).corruptionReports()));
  }
}
