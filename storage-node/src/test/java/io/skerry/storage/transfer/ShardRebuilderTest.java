package io.skerry.storage.transfer;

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
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.StripeRow;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.testing.MembershipDouble;
import io.skerry.storage.testing.TestAuthority;
import io.skerry.storage.traffic.StalledStreamMonitor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// P6: a fragment of rs-6-3 is made of six others, whose blocks differ in number and length.
@Timeout(60)
final class ShardRebuilderTest {
  private static final ErasureScheme CODING = new ErasureScheme(6, 3);
  private static final int BLOCKS = 16;
  private static final int BLOCK_BYTES = 4_096;

  private final List<List<byte[]>> shards = shards();
  private final Server source;
  private final PeerChannels peers;
  private volatile Set<Integer> lost = Set.of();

  /// Of those who are said to have each fragment.
  private List<String> names = List.of("s2");

  ShardRebuilderTest() throws Exception {
    TestAuthority authority = new TestAuthority("c1");
    source =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(authority.issue(Role.STORAGE, "s2").serverContext())
            .addService(new Holder())
            .build()
            .start();
    peers = new PeerChannels(authority.issue(Role.STORAGE, "s1"), "peers");
  }

  @AfterEach
  void stop() {
    peers.close();
    source.shutdownNow();
  }

  @Test
  void eachIsMadeAgainWhileTwoMoreAreLostButNotThree() {
    for (int wanted = 0; wanted < CODING.shards(); wanted++) {
      lost = Set.of((wanted + 1) % CODING.shards(), (wanted + 5) % CODING.shards());

      assertEquals(shards.get(wanted).stream().map(ByteBuffer::wrap).toList(), made(wanted));
    }
    lost = Set.of(1, 2, 8);
    assertThrows(ChunkRefusedException.class, () -> made(0));
  }

  @Test
  void everyHolderOfAFragmentIsAsked() {
    names = List.of("s9", "s2");
    assertEquals(shards.get(0).stream().map(ByteBuffer::wrap).toList(), made(0));
  }

  private List<ByteBuffer> made(int wanted) {
    List<ReplicationTask.Shard> others =
        IntStream.range(0, CODING.shards())
            .filter(number -> number != wanted)
            .mapToObj(number -> new ReplicationTask.Shard(number, order(number)))
            .toList();
    return new ShardRebuilder(
            peers, new StalledStreamMonitor(Duration.ofMinutes(1), System::nanoTime))
            .rebuild(order(wanted), new ReplicationTask.Rebuild(CODING, wanted, others))
            .blocks()
            .stream()
            .map(EncryptedBlock::bytes)
            .toList();
  }

  /// The number of a fragment is that of its placement group.
  private ReplicationTask order(int number) {
    ChunkId id = ChunkId.of(77, 1, 1 + number);
    Capability right = new Capability(id, number, 1, ChunkOperation.READ, "storage/s1", 2, 0);
    CRC32C whole = new CRC32C();
    shards.get(number).forEach(whole::update);
    String address = "127.0.0.1:" + source.getPort();
    return new ReplicationTask(
        new ChunkKey(number, id),
        1,
        CODING.shardBytes(BLOCKS, BLOCK_BYTES, number),
        (int) whole.getValue(),
        false,
        names.stream()
            .map(name -> new ReplicationTask.Source(name, address, MembershipDouble.sign(right)))
            .toList());
  }

  private static List<List<byte[]>> shards() {
    Random random = new Random(1);
    List<List<byte[]>> all = new ArrayList<>();
    int[] data = IntStream.range(0, CODING.data()).toArray();
    for (int number = 0; number < CODING.shards(); number++) {
      List<byte[]> blocks = new ArrayList<>();
      for (int row = 0; row < CODING.blocksIn(BLOCKS, number); row++) {
        if (number < CODING.data()) {
          byte[] block = new byte[random.nextInt(100, BLOCK_BYTES)];
          random.nextBytes(block);
          blocks.add(block);
        } else {
          blocks.add(new StripeRow(CODING, number, data).block(row(all, row)).orElseThrow());
        }
      }
      all.add(blocks);
    }
    return all;
  }

  private static ByteBuffer[] row(List<List<byte[]>> all, int row) {
    return all.stream()
        .limit(CODING.data())
        .map(blocks -> ByteBuffer.wrap(row < blocks.size() ? blocks.get(row) : new byte[0]))
        .toArray(ByteBuffer[]::new);
  }

  /// Plays the nodes of all fragments.
  private final class Holder extends ChunkServiceGrpc.ChunkServiceImplBase {
    @Override
    public void read(ReadRequest request, StreamObserver<ReadFrame> response) {
      int number = request.getCapability().getPg();
      if (lost.contains(number)) {
        response.onError(Status.NOT_FOUND.asException());
        return;
      }
      EncryptedBlockBatch.Builder run = EncryptedBlockBatch.newBuilder();
      for (byte[] block : shards.get(number)) {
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
