package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.SealedBlocks;
import io.skerry.proto.types.Capability;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkOperation;
import io.skerry.proto.types.CodedRow;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SealedLayout;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.FetchOrder;
import io.skerry.storage.chunk.SealedBlock;
import io.skerry.storage.testing.MembershipDouble;
import io.skerry.storage.testing.TestAuthority;
import io.skerry.storage.traffic.StallWatch;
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
final class FragmentMakerTest {
  private static final Coding CODING = new Coding(6, 3);
  private static final int BLOCKS = 16;
  private static final int BLOCK_BYTES = 4_096;

  private final List<List<byte[]>> fragments = fragments();
  private final Server source;
  private final PeerChannels peers;
  private volatile Set<Integer> lost = Set.of();

  /// Of those who are said to have each fragment.
  private List<String> names = List.of("s2");

  FragmentMakerTest() throws Exception {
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
    for (int wanted = 0; wanted < CODING.fragments(); wanted++) {
      lost = Set.of((wanted + 1) % CODING.fragments(), (wanted + 5) % CODING.fragments());

      assertEquals(fragments.get(wanted).stream().map(ByteBuffer::wrap).toList(), made(wanted));
    }
    lost = Set.of(1, 2, 8);
    assertThrows(ChunkRefusedException.class, () -> made(0));
  }

  @Test
  void everyHolderOfAFragmentIsAsked() {
    names = List.of("s9", "s2");
    assertEquals(fragments.get(0).stream().map(ByteBuffer::wrap).toList(), made(0));
  }

  private List<ByteBuffer> made(int wanted) {
    List<FetchOrder.Fragment> others =
        IntStream.range(0, CODING.fragments())
            .filter(number -> number != wanted)
            .mapToObj(number -> new FetchOrder.Fragment(number, order(number)))
            .toList();
    return new FragmentMaker(peers, new StallWatch(Duration.ofMinutes(1), System::nanoTime))
        .make(order(wanted), new FetchOrder.Rebuild(CODING, wanted, others)).blocks().stream()
            .map(SealedBlock::bytes)
            .toList();
  }

  /// The number of a fragment is that of its placement group.
  private FetchOrder order(int number) {
    ChunkId id = ChunkId.of(77, 1, 1 + number);
    Capability right = new Capability(id, number, 1, ChunkOperation.READ, "storage/s1", 2, 0);
    CRC32C whole = new CRC32C();
    fragments.get(number).forEach(whole::update);
    String address = "127.0.0.1:" + source.getPort();
    return new FetchOrder(
        new ChunkKey(number, id),
        1,
        CODING.fragmentBytes(BLOCKS, BLOCK_BYTES, number),
        (int) whole.getValue(),
        false,
        names.stream()
            .map(name -> new FetchOrder.Source(name, address, MembershipDouble.sign(right)))
            .toList());
  }

  private static List<List<byte[]>> fragments() {
    Random random = new Random(1);
    List<List<byte[]>> all = new ArrayList<>();
    int[] data = IntStream.range(0, CODING.data()).toArray();
    for (int number = 0; number < CODING.fragments(); number++) {
      List<byte[]> blocks = new ArrayList<>();
      for (int row = 0; row < CODING.blocksIn(BLOCKS, number); row++) {
        if (number < CODING.data()) {
          byte[] block = new byte[random.nextInt(100, BLOCK_BYTES)];
          random.nextBytes(block);
          blocks.add(block);
        } else {
          blocks.add(new CodedRow(CODING, number, data).block(row(all, row)).orElseThrow());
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
    public void read(ReadRequest request, StreamObserver<ReadFrame> answer) {
      int number = request.getCapability().getPg();
      if (lost.contains(number)) {
        answer.onError(Status.NOT_FOUND.asException());
        return;
      }
      SealedBlocks.Builder run = SealedBlocks.newBuilder();
      for (byte[] block : fragments.get(number)) {
        run.addChecksums(SealedLayout.checksum(block))
            .addLengths(block.length)
            .setPayload(run.getPayload().concat(ByteString.copyFrom(block)));
      }
      answer.onNext(
          ReadFrame.newBuilder()
              .setBlockBytes(Coding.fragmentBlockBytes(BLOCK_BYTES))
              .setBlocks(run)
              .build());
      answer.onCompleted();
    }
  }
}
