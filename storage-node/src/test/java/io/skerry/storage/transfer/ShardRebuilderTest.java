package io.skerry.storage.transfer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.EncryptedBlockBatch;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.StripeRow;
import io.skerry.proto.wire.Capability;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.testing.FakeMembershipService;
import io.skerry.storage.testing.TestCa;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestPacks;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.store.StoreRegistry;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// P6: an rs-6-3 shard is rebuilt from six others whose blocks differ in count and length.
@Timeout(60)
final class ShardRebuilderTest {
  private static final ErasureScheme SCHEME = new ErasureScheme(6, 3);
  private static final int BLOCKS = 16;
  private static final int BLOCK_BYTES = 4_096;

  private final List<List<byte[]>> shards = shards();
  private final Server source;
  private final PeerChannels peers;
  private volatile Set<Integer> lost = Set.of();
  private final Set<Integer> reported = ConcurrentHashMap.newKeySet();
  private final Map<Integer, List<byte[]>> forged = new ConcurrentHashMap<>();

  /// The nodes listed as sources of every shard.
  private List<String> sourceNames = List.of("s2");

  ShardRebuilderTest() throws Exception {
    TestCa ca = new TestCa("c1");
    source =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.server(ca.issue(Role.STORAGE, "s2")))
            .addService(new FakeShardService())
            .build()
            .start();
    peers = new PeerChannels(ca.issue(Role.STORAGE, "s1"), "peers", 1);
  }

  @AfterEach
  void stop() {
    peers.close();
    source.shutdownNow();
  }

  @Test
  void rebuildToleratesTwoMoreLostShardsButNotThree() {
    for (int target = 0; target < SCHEME.shards(); target++) {
      lost = Set.of((target + 1) % SCHEME.shards(), (target + 5) % SCHEME.shards());

      assertEquals(shards.get(target).stream().map(ByteBuffer::wrap).toList(), rebuild(target));
    }
    lost = Set.of(1, 2, 8);
    assertThrows(ChunkRefusedException.class, () -> rebuild(0));
  }

  @Test
  void triesEverySourceOfShard() {
    sourceNames = List.of("s9", "s2");
    assertEquals(shards.get(0).stream().map(ByteBuffer::wrap).toList(), rebuild(0));
  }

  @Test
  void rebuildToleratesTwoForgedShardsButNotThree() {
    forged.put(1, forge(1));
    forged.put(
        6, Collections.nCopies(3, new byte[100])); // fails decoding before its digest is known
    assertEquals(shards.get(0).stream().map(ByteBuffer::wrap).toList(), rebuild(0));

    await().atMost(Duration.ofMinutes(1)).until(() -> reported.equals(Set.of(1, 6)));

    forged.put(8, forge(8));
    assertEquals(
        ErrorCode.CHECKSUM_MISMATCH,
        assertThrows(ChunkRefusedException.class, () -> rebuild(0)).code());
  }

  @Test
  void resultMustMatchCommittedDigest() {
    shards.set(0, forge(0));
    assertThrows(ChunkRefusedException.class, () -> rebuild(0));
  }

  @Test
  void computesEveryShardFromTheStoredCopyOfItsChunk(@TempDir Path directory) throws Exception {
    List<ByteBuffer> blocks =
        shards.stream().limit(SCHEME.data()).flatMap(List::stream).map(ByteBuffer::wrap).toList();
    TestChunk chunk = new TestChunk(BLOCKS * BLOCK_BYTES, BLOCK_BYTES, blocks);
    ChunkId id = ChunkId.of(77, 1, 100);
    TestPacks store = new TestPacks(directory, "c1");
    ChunkOrigin parent =
        new ChunkOrigin(
            id, chunk.length(), 0, BLOCK_BYTES, List.of(store.put(id, chunk)), List.of());

    try (StoreRegistry stores = store.registry()) {
      for (int target = 0; target < SCHEME.shards(); target++) {
        var plan = new ReplicationTask.Rebuild(SCHEME, target, List.of());
        assertEquals(
            shards.get(target).stream().map(ByteBuffer::wrap).toList(),
            ShardRebuilder.encode(task(target), plan, parent, new PackReader(stores))
                .blocks()
                .stream()
                .map(EncryptedBlock::bytes)
                .toList());
      }
    }
  }

  private List<byte[]> forge(int index) {
    return new TestChunk(0, BLOCK_BYTES, shards.get(index).stream().map(ByteBuffer::wrap).toList())
        .forged().blocks().stream().map(ByteBuffer::array).toList();
  }

  private List<ByteBuffer> rebuild(int target) {
    List<ReplicationTask.Shard> others =
        IntStream.range(0, SCHEME.shards())
            .filter(index -> index != target)
            .mapToObj(index -> new ReplicationTask.Shard(index, task(index)))
            .toList();
    return new ShardRebuilder(
            peers, new StalledStreamMonitor(Duration.ofMinutes(1), System::nanoTime))
            .rebuild(task(target), new ReplicationTask.Rebuild(SCHEME, target, others))
            .blocks()
            .stream()
            .map(EncryptedBlock::bytes)
            .toList();
  }

  /// Returns the task for a shard. The shard index is also used as its placement group ID.
  private ReplicationTask task(int index) {
    ChunkId id = ChunkId.of(77, 1, 1 + index);
    Capability capability =
        new Capability(
            id,
            index,
            1,
            ChunkOperation.READ,
            "storage/s1",
            2,
            0,
            ByteString.EMPTY,
            Capability.Terms.NONE);
    CRC32C crc = new CRC32C();
    shards.get(index).forEach(crc::update);
    String address = "127.0.0.1:" + source.getPort();
    return new ReplicationTask(
        new ChunkKey(index, id),
        1,
        SCHEME.shardBytes(BLOCKS, BLOCK_BYTES, index),
        (int) crc.getValue(),
        new TestChunk(
                0,
                ErasureScheme.shardBlockBytes(BLOCK_BYTES),
                shards.get(index).stream().map(ByteBuffer::wrap).toList())
            .digest(),
        sourceNames.stream()
            .map(name ->
                new ReplicationTask.Source(name, address, FakeMembershipService.sign(capability)))
            .toList());
  }

  private static List<List<byte[]>> shards() {
    Random random = new Random(1);
    List<List<byte[]>> all = new ArrayList<>();
    int[] data = IntStream.range(0, SCHEME.data()).toArray();
    for (int index = 0; index < SCHEME.shards(); index++) {
      List<byte[]> blocks = new ArrayList<>();
      for (int row = 0; row < SCHEME.blocksIn(BLOCKS, index); row++) {
        if (index < SCHEME.data()) {
          byte[] block = new byte[random.nextInt(100, BLOCK_BYTES)];
          random.nextBytes(block);
          blocks.add(block);
        } else {
          blocks.add(new StripeRow(SCHEME, index, data).block(row(all, row)).orElseThrow());
        }
      }
      all.add(blocks);
    }
    return all;
  }

  private static ByteBuffer[] row(List<List<byte[]>> all, int row) {
    return all.stream()
        .limit(SCHEME.data())
        .map(blocks -> ByteBuffer.wrap(row < blocks.size() ? blocks.get(row) : new byte[0]))
        .toArray(ByteBuffer[]::new);
  }

  /// Serves all shards.
  private final class FakeShardService extends ChunkServiceGrpc.ChunkServiceImplBase {
    @Override
    public void read(ReadRequest request, StreamObserver<ReadFrame> response) {
      int index = request.getCapability().getPg();
      if (request.getSuspect()) {
        reported.add(index);
      }
      if (lost.contains(index)) {
        response.onError(Status.NOT_FOUND.asException());
        return;
      }
      EncryptedBlockBatch.Builder run = EncryptedBlockBatch.newBuilder();
      for (byte[] block : forged.getOrDefault(index, shards.get(index))) {
        run.addChecksums(BlockLayout.checksum(block))
            .addLengths(block.length)
            .setPayload(run.getPayload().concat(ByteString.copyFrom(block)));
      }
      response.onNext(
          ReadFrame.newBuilder()
              .setBlockBytes(ErasureScheme.shardBlockBytes(BLOCK_BYTES))
              .setBlocks(run)
              .build());
      response.onCompleted();
    }
  }
}
