package io.skerry.client.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.fake.FakeStorage.Mood;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.transport.marshal.BlockRun;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Which members are left behind, over the wire.
@Timeout(60)
final class ChunkUploadTest {
  private static final int BLOCK_BYTES = 256 << 10;
  private static final UploadRequirements TWO =
      new UploadRequirements(BLOCK_BYTES, 2, /* allReceipts= */ false);
  private static final UploadRequirements ALL =
      new UploadRequirements(BLOCK_BYTES, 2, /* allReceipts= */ true);

  private final DirectNodes direct = new DirectNodes();
  private final byte[] block = new byte[BLOCK_BYTES + BlockLayout.TAG_BYTES];
  private final int checksum = BlockLayout.checksum(block);

  ChunkUploadTest() throws Exception {}

  @AfterEach
  void stop() {
    direct.close();
  }

  private ChunkUpload start(UploadRequirements terms, boolean secondIsUp) {
    List<ChunkReplica> members =
        List.of(
            direct.member(1, "a", /* up= */ true),
            direct.member(2, "a", secondIsUp),
            direct.member(3, "a", /* up= */ true));
    ChunkId chunk = new ChunkId(1, DirectNodes.CHUNK);
    LocatedChunk placed =
        new LocatedChunk(
            0, chunk, DirectNodes.PG, 0, members, 0, Optional.empty(), Optional.empty(), 0);
    return ChunkUpload.start(placed, direct.nodes(), terms);
  }

  private void send(ChunkUpload upload, int number) throws InterruptedException {
    assertTrue(upload.send(new BlockRun(number, new int[] {checksum}, block, 0, block.length)));
  }

  /// @return the nodes whose receipts count
  private List<Integer> store(ChunkUpload upload) throws InterruptedException {
    send(upload, 0);
    upload.end(new ChunkUpload.Summary(BLOCK_BYTES, checksum, block.length));
    return upload.awaitReceipts().orElseThrow().stream().map(Receipt::getNode).toList();
  }

  /// @return why the second node was given up
  private String failureOfLongChunk(ChunkUpload upload) throws InterruptedException {
    for (int number = 0; !upload.failures().contains("s2"); number++) {
      assertTrue(number < 256, "a frozen node takes no 64 MiB");
      send(upload, number);
    }
    return upload.failures();
  }

  @Test
  void p1AReceiptOfAnotherGroupOrALaterEpochCountsForNothing() throws Exception {
    direct.storage(2).forge(receipt -> receipt.setPg(receipt.getPg() + 1));
    assertEquals(List.of(1, 3), store(start(ALL, /* secondIsUp= */ true)));

    direct.storage(2).forge(receipt -> receipt.setEpoch(receipt.getEpoch() + 1));
    assertEquals(List.of(1, 3), store(start(ALL, /* secondIsUp= */ true)));
  }

  @Test
  void aMemberThatIsDownIsLeftBehindWithoutBlame() throws Exception {
    direct.storage(2).mood(Mood.SILENT);
    assertEquals(List.of(1, 3), store(start(TWO, /* secondIsUp= */ false)));

    direct.storage(2).freeze();
    assertEquals(
        "s2: kept the others waiting", failureOfLongChunk(start(TWO, /* secondIsUp= */ false)));
    assertEquals(Set.of(), direct.nodes().suspects(), "it may be back with the next grant");
  }

  @Test
  void aMemberThatHasJustComeBackIsWaitedForByWhoWantsAllReceipts() throws Exception {
    assertEquals(List.of(1, 2, 3), store(start(ALL, /* secondIsUp= */ false)));
  }

  @Test
  void aFrozenMemberIsLeftBehindWhenTheOthersHaveNothingToDo() throws Exception {
    direct.storage(2).freeze();

    assertEquals(
        "s2: kept the others waiting", failureOfLongChunk(start(TWO, /* secondIsUp= */ true)));
    assertEquals(Set.of(2), direct.nodes().suspects());
  }
}
