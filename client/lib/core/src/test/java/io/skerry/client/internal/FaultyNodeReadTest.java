package io.skerry.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.fake.FakeStorage.ReadFault;
import io.skerry.proto.rpc.ChunkGrant;
import io.skerry.proto.rpc.ChunkId;
import io.skerry.proto.rpc.MemberMac;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.StripeRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Reads a two-block chunk, replicated or erasure-coded, from faulty storage nodes.
@Timeout(60)
final class FaultyNodeReadTest {
  private static final String PATH = "/demo/file";
  private static final ErasureScheme SCHEME = new ErasureScheme(2, 2);
  private static final int FIRST_SHARD = 1_000;
  private static final int MISSING = 0;

  private final FakeCluster cluster = new FakeCluster();
  private final byte[] content = new byte[2 * FakeFiles.BLOCK_BYTES];

  FaultyNodeReadTest() throws Exception {
    write(1);
  }

  private void write(long seed) throws SkerryException {
    new Random(seed).nextBytes(content);
    CreateOptions options = CreateOptions.defaults().overwriting().waitingForAllReplicas();
    try (FileWriter writer = cluster.skerry().files().create(PATH, options)) {
      writer.write(content);
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private FakeStorage node(int node) {
    return cluster.storages().get(node - 1);
  }

  private byte[] read() throws IOException {
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      return reader.stream().readAllBytes();
    }
  }

  /// Converts the chunk to shards.
  ///
  /// @param nodes the node that stores each shard, or [#MISSING]
  private void erasureCode(int... nodes) {
    ByteBuffer[] blocks =
        node(1).allBlocks().stream()
            .map(block -> ByteBuffer.wrap(block.toByteArray()))
            .toArray(ByteBuffer[]::new);
    List<ChunkGrant> grants = new ArrayList<>();
    for (int i = 0; i < nodes.length; i++) {
      if (nodes[i] != MISSING) {
        byte[] block = new StripeRow(SCHEME, i, 0, 1).block(blocks).orElseThrow();
        node(nodes[i]).store(FIRST_SHARD + i, List.of(ByteString.copyFrom(block)));
        grants.add(
            ChunkGrant.newBuilder()
                .setChunk(shard(i))
                .addMembers(MemberMac.newBuilder().setNode(nodes[i]))
                .build());
      }
    }
    cluster.files().rewriteOpenReplies(reply -> withErasureCoding(reply).addAllGrants(grants));
  }

  private static ChunkId shard(int number) {
    return ChunkId.newBuilder().setHigh(1).setLow(FIRST_SHARD + number).build();
  }

  private static OpenFileReply.Builder withErasureCoding(OpenFileReply.Builder reply) {
    reply
        .addErasureCodedChunksBuilder()
        .setChunk(reply.getGrants(0).getChunk())
        .setFirstShard(shard(0))
        .setDataShards(SCHEME.data())
        .setParityShards(SCHEME.parity());
    return reply;
  }

  @Test
  void malformedAddressFailsOverToAnotherNode() throws IOException {
    cluster
        .files()
        .rewriteOpenReplies(reply -> {
          reply.getNodesBuilder(0).setAddress("x");
          reply.getNodesBuilder(1).setUp(false);
          reply.getNodesBuilder(2).setUp(false);
          return reply;
        });

    assertArrayEquals(content, read());
  }

  @ParameterizedTest
  @EnumSource(names = {"SWAPS", "REPLAYS", "TRUNCATES"})
  void p4DetectsSwappedReplayedAndMissingBlocks(ReadFault fault) throws IOException {
    write(2); // the previous chunk has the same file key and length
    node(1).setReadFault(fault);
    cluster
        .files()
        .rewriteOpenReplies(reply -> {
          reply.getNodesBuilder(1).setUp(false); // makes the client try node 1 first
          reply.getNodesBuilder(2).setUp(false);
          return reply;
        });

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          assertArrayEquals(content, read());
          return node(1).corruptionReports() > 0;
        });
    assertEquals(0, node(2).corruptionReports() + node(3).corruptionReports());
  }

  @Test
  void rejectsEmptyFrames() {
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.EMPTY_FRAMES));

    String message = String.valueOf(assertThrows(SkerryException.class, this::read).getMessage());

    assertTrue(message.contains("returned more data than requested"), message);
  }

  @Test
  void p6IdentifiesCorruptShardWhileAnotherIsMissing() throws IOException {
    erasureCode(MISSING, 1, 2, 3);
    node(1).setBehavior(Behavior.CORRUPTING);

    assertArrayEquals(content, read());

    await().atMost(Duration.ofMinutes(1)).until(() -> node(1).corruptionReports() > 0);
    assertEquals(0, node(2).corruptionReports() + node(3).corruptionReports());
  }

  @Test
  void usesSlowShardIfReconstructionIsSlower() throws IOException {
    erasureCode(1, 2, 3, MISSING);
    node(1).setBehavior(Behavior.SLOW);
    node(3).setBehavior(Behavior.UNRESPONSIVE);

    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      assertEquals(1, reader.read(0, new byte[1], 0, 1));
    }

    assertEquals(1, node(3).reads());
    node(1).setBehavior(Behavior.FAILING);
    node(3).setBehavior(Behavior.HEALTHY);
    assertArrayEquals(content, read());
  }
}
