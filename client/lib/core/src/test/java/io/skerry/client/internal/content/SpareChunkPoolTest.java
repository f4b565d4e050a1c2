package io.skerry.client.internal.content;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.layout.WriteQuorum;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests reuse of allocated but unwritten chunks.
@Timeout(60)
final class SpareChunkPoolTest {
  private static final String NAMESPACE = "demo";

  private final List<LocatedChunk> released = new ArrayList<>();
  private final SpareChunkPool spares =
      new SpareChunkPool((namespace, chunk) -> released.add(chunk));

  private static LocatedChunk chunk(long session, long number) {
    ChunkId id = ChunkId.of(1, 1, number);
    return new LocatedChunk(
        session,
        id,
        1,
        1,
        List.of(),
        System.nanoTime(),
        Optional.empty(),
        Optional.empty(),
        WriteQuorum.of(0));
  }

  private static RequestId request(long session) {
    return RequestId.newBuilder().setSession(session).build();
  }

  @Test
  void emptyFilesShareOneChunk() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      CreateOptions options = CreateOptions.defaults().overwriting();
      for (int i = 0; i < 20; i++) {
        try (FileWriter writer = cluster.skerry().files().create("/demo/file", options)) {
          assertEquals(0, writer.position());
        }
      }
      assertEquals(1, cluster.files().allocated());
    }
  }

  @Test
  void excessChunksAreReleased() {
    List<LocatedChunk> many = LongStream.range(0, 40).mapToObj(i -> chunk(7, i)).toList();
    spares.addAll(NAMESPACE, many);
    assertEquals(many.subList(32, 40), released);
  }

  @Test
  void chunksAreNotReusedAcrossSessions() {
    spares.addAll(NAMESPACE, List.of(chunk(7, 1), chunk(7, 2)));
    SpareChunkPool.Checkout checkout = spares.checkout(NAMESPACE);
    assertEquals(0, checkout.chunksToAllocate(request(7)));
    assertEquals(
        1, checkout.chunksToAllocate(request(8)), "the request was retried in a new session");
    LocatedChunk granted = chunk(8, 3);
    assertEquals(List.of(granted), checkout.with(List.of(granted)));
    assertEquals(
        1,
        spares.checkout(NAMESPACE).chunksToAllocate(request(7)),
        "the old session's chunks must be discarded");
  }

  @Test
  void cancelledCheckoutReturnsChunk() {
    LocatedChunk spare = chunk(7, 1);
    spares.addAll(NAMESPACE, List.of(spare));
    SpareChunkPool.Checkout rejected = spares.checkout(NAMESPACE);
    assertEquals(0, rejected.chunksToAllocate(request(7)));
    assertEquals(
        1,
        spares.checkout(NAMESPACE).chunksToAllocate(request(7)),
        "a checked-out chunk must not be shared");
    rejected.cancel();
    SpareChunkPool.Checkout next = spares.checkout(NAMESPACE);
    assertEquals(0, next.chunksToAllocate(request(7)));
    assertEquals(List.of(spare), next.with(List.of()));
  }
}
