package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.transport.marshal.BlockRun;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests which replicas an upload drops, using real gRPC connections.
@Timeout(60)
final class ChunkUploadTest {
  private static final int BLOCK_BYTES = 256 << 10;
  private static final UploadRequirements TWO_REPLICAS =
      new UploadRequirements(BLOCK_BYTES, WriteQuorum.of(2), /* waitForAllReplicas= */ false);
  private static final UploadRequirements ALL_REPLICAS =
      new UploadRequirements(BLOCK_BYTES, WriteQuorum.of(2), /* waitForAllReplicas= */ true);

  private final StorageFixture fixture = new StorageFixture();
  private final byte[] block = new byte[BLOCK_BYTES + BlockLayout.TAG_BYTES];
  private final int checksum = BlockLayout.checksum(block);

  ChunkUploadTest() throws Exception {}

  @AfterEach
  void stop() {
    fixture.close();
  }

  private ChunkUpload start(UploadRequirements requirements, boolean secondIsUp) {
    return start(requirements, fixture.member(2, "a", secondIsUp));
  }

  private ChunkUpload start(UploadRequirements requirements, ChunkReplica second) {
    List<ChunkReplica> members =
        List.of(
            fixture.member(1, "a", /* up= */ true), second, fixture.member(3, "a", /* up= */ true));
    ChunkId chunk = new ChunkId(1, StorageFixture.CHUNK);
    LocatedChunk located =
        new LocatedChunk(
            0,
            chunk,
            StorageFixture.PG,
            0,
            members,
            0,
            Optional.empty(),
            Optional.empty(),
            WriteQuorum.of(0));
    return ChunkUpload.start(located, fixture.nodes(), requirements);
  }

  private void send(ChunkUpload upload, int number) throws InterruptedException {
    assertTrue(upload.send(new BlockRun(number, new int[] {checksum}, block, 0, block.length)));
  }

  /// Uploads one block and returns the nodes whose receipts were accepted.
  private List<Integer> store(ChunkUpload upload) throws InterruptedException {
    send(upload, 0);
    upload.end(
        new ChunkUpload.Summary(
            /* length= */ BLOCK_BYTES, checksum, /* encryptedBytes= */ block.length));
    return upload.awaitReceipts().orElseThrow().stream().map(Receipt::getNode).toList();
  }

  /// Sends blocks until node s2 is dropped and returns the failure message.
  private String sendUntilDropped(ChunkUpload upload) throws InterruptedException {
    for (int number = 0; !upload.failures().contains("s2"); number++) {
      assertTrue(number < 256, "the frozen node was not dropped within 64 MiB");
      send(upload, number);
    }
    return upload.failures();
  }

  @Test
  void p1IgnoresReceiptWithWrongPgOrLaterEpoch() throws Exception {
    fixture.storage(2).forge(receipt -> receipt.setPg(receipt.getPg() + 1));
    assertEquals(List.of(1, 3), store(start(ALL_REPLICAS, /* secondIsUp= */ true)));

    fixture.storage(2).forge(receipt -> receipt.setEpoch(receipt.getEpoch() + 1));
    assertEquals(List.of(1, 3), store(start(ALL_REPLICAS, /* secondIsUp= */ true)));
  }

  @Test
  void p6ForwardedReplicaCountsOnlyWithWritersDigest() throws Exception {
    CiphertextDigest written = new CiphertextDigest(1, 2, 3, 4);
    ChunkUpload upload = start(ALL_REPLICAS, /* secondIsUp= */ true);
    send(upload, 0);
    upload.end(
        new ChunkUpload.Summary(
            /* length= */ BLOCK_BYTES, checksum, /* encryptedBytes= */ block.length, written));
    Receipt receipt = upload.awaitReceipts().orElseThrow().get(1);
    List<ChunkReplica> members = upload.located().members();
    for (CiphertextDigest signed :
        List.of(written, CiphertextDigest.NONE, new CiphertextDigest(4, 3, 2, 1))) {
      var forwarded = new ReplicaStream<>(members.get(0), upload).forwardTo(members.get(1));
      forwarded.onNext(
          receipt.toBuilder().setCiphertextDigest(ByteString.copyFrom(signed.toBytes())).build());
      assertEquals(signed.equals(written), forwarded.receipt().isPresent());
    }
    assertEquals(Set.of(), fixture.nodes().suspects(), "the retry needs the relay's targets");
  }

  @Test
  void p1TwoReplicasAtOneSiteAreNoQuorumOfTwoSites() throws Exception {
    var twoSites = new UploadRequirements(BLOCK_BYTES, new WriteQuorum(2, 2, false), false);
    // Even a member that is marked down is waited for if only it is at the second site.
    assertEquals(List.of(1, 2, 3), store(start(twoSites, fixture.member(2, "b", /* up= */ false))));

    fixture.storage(2).forge(receipt -> receipt.setPg(receipt.getPg() + 1));
    ChunkUpload upload = start(twoSites, fixture.member(2, "b", /* up= */ true));
    send(upload, 0);
    upload.end(
        new ChunkUpload.Summary(
            /* length= */ BLOCK_BYTES, checksum, /* encryptedBytes= */ block.length));
    assertEquals(Optional.empty(), upload.awaitReceipts());
  }

  @Test
  void downNodeIsDroppedButNotSuspect() throws Exception {
    fixture.storage(2).setBehavior(Behavior.UNRESPONSIVE);
    assertEquals(List.of(1, 3), store(start(TWO_REPLICAS, /* secondIsUp= */ false)));

    fixture.storage(2).freeze();
    assertEquals(
        "s2: lagged behind the other replicas",
        sendUntilDropped(start(TWO_REPLICAS, /* secondIsUp= */ false)));
    assertEquals(
        Set.of(), fixture.nodes().suspects(), "a node reported as down must not become suspect");
  }

  /// The straggler timeout applies, and not the longer one for a replica that the quorum needs.
  @Test
  void p1UnresponsiveNodeIsDroppedAsAStraggler() throws Exception {
    fixture.storage(2).setBehavior(Behavior.UNRESPONSIVE);
    fixture.nodes().markSuspect(fixture.member(2, "a", /* up= */ true));
    ChunkUpload upload = start(TWO_REPLICAS, /* secondIsUp= */ true);
    assertEquals(List.of(1, 3), store(upload));
    assertEquals("s2: timed out waiting for the receipt", upload.failures());
  }

  @Test
  void waitingForAllReplicasIncludesRecoveredNode() throws Exception {
    assertEquals(List.of(1, 2, 3), store(start(ALL_REPLICAS, /* secondIsUp= */ false)));
  }

  @Test
  void frozenNodeIsDroppedOnceOthersAreIdle() throws Exception {
    fixture.storage(2).freeze();

    assertEquals(
        "s2: lagged behind the other replicas",
        sendUntilDropped(start(TWO_REPLICAS, /* secondIsUp= */ true)));
    assertEquals(Set.of(2), fixture.nodes().suspects());
  }
}
