import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.ssl.util.SelfSignedCertificate;
import io.skerry.proto.bulk.BlockRun;
import io.skerry.proto.bulk.BulkMessage;
import io.skerry.proto.bulk.BulkMethods;
import io.skerry.proto.bulk.Congestion;
import io.skerry.proto.bulk.Sockets;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.security.MutualTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// What is left of reading when all is taken away that could be: sealed blocks pass Skerry's gRPC
/// and TLS, and are opened. There is no disk, RocksDB, checksum, capability or metadata; one
/// process sends itself the same frame again and again. It warms up and says so; then for each line
/// of its input it prints the MB/s of one stream and of four.
final class BareStreams {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int SEALED_BYTES = BLOCK_BYTES + 16;
  private static final int FRAME_BLOCKS = 4;
  private static final int CALL_FRAMES = 16;
  private static final int CALLS_AHEAD = 2;
  private static final int NODES = 3;
  private static final int WARM_UP_ROUNDS = 8;
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// These protect nothing.
  private static final SecretKeySpec KEY = new SecretKeySpec(new byte[32], "AES");

  private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(Runtime.getRuntime().availableProcessors(), Sockets.loops());
  private final List<ManagedChannel> channels = new ArrayList<>();

  public static void main(String[] args) {
    try {
      BareStreams bare = new BareStreams();
      for (int round = 0; round < WARM_UP_ROUNDS; round++) {
        practise();
        bare.round();
      }
      IO.println("warm");
      while (IO.readln() != null) {
        IO.println(bare.round());
      }
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  @SuppressWarnings("deprecation") // its successor is in a library that Skerry does not have
  private BareStreams() throws GeneralSecurityException, IOException {
    SelfSignedCertificate own = new SelfSignedCertificate("localhost", "EC", 256);
    own.delete();
    MutualTls tls = new MutualTls(own.key(), List.of(own.cert()), own.cert());
    int port = serve(tls);
    for (int node = 0; node < NODES; node++) {
      channels.add(
          NettyChannelBuilder.forAddress(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
              .overrideAuthority("localhost")
              .sslContext(Sockets.tls(tls.clientContext()))
              .channelFactory(() -> Sockets.client(new Congestion()))
              .withOption(ChannelOption.ALLOCATOR, Sockets.memory())
              .eventLoopGroup(loops)
              .directExecutor()
              .disableRetry()
              .flowControlWindow(2 << 20)
              .build());
    }
  }

  private int serve(MutualTls tls) throws GeneralSecurityException, IOException {
    byte[] block = seal(BLOCK_BYTES);
    byte[] blocks = new byte[FRAME_BLOCKS * SEALED_BYTES];
    for (int i = 0; i < FRAME_BLOCKS; i++) {
      System.arraycopy(block, 0, blocks, i * SEALED_BYTES, SEALED_BYTES);
    }
    BlockRun run = new BlockRun(0, new int[FRAME_BLOCKS], blocks, 0, blocks.length);
    ServerCalls.ServerStreamingMethod<ReadRequest, BulkMessage<ReadFrame>> read =
        (request, frames) -> {
          for (int i = 0; i < CALL_FRAMES; i++) {
            frames.onNext(BulkMessage.of(ReadFrame.getDefaultInstance(), run));
          }
          frames.onCompleted();
        };
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .sslContext(Sockets.tls(tls.serverContext()))
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops)
        .channelFactory(() -> Sockets.server(opened -> {}))
        .withChildOption(ChannelOption.ALLOCATOR, Sockets.memory())
        .directExecutor()
        .addService(
            ServerServiceDefinition.builder(ChunkServiceGrpc.SERVICE_NAME)
                .addMethod(BulkMethods.read(), ServerCalls.asyncServerStreamingCall(read))
                .build())
        .build()
        .start()
        .getPort();
  }

  private static Cipher cipher(int mode) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, KEY, NONCE);
    return cipher;
  }

  private static byte[] seal(int bytes) throws GeneralSecurityException {
    return cipher(Cipher.ENCRYPT_MODE).doFinal(new byte[bytes]);
  }

  /// Java's fast code for the cipher comes with many calls, not with many bytes.
  private static void practise() throws GeneralSecurityException {
    byte[] sealed = seal(1 << 10);
    Cipher cipher = cipher(Cipher.DECRYPT_MODE);
    for (int i = 0; i < 10_000; i++) {
      cipher.doFinal(sealed);
    }
  }

  private String round() throws Exception {
    return megabytesPerSecond(1) + " " + megabytesPerSecond(4);
  }

  private long megabytesPerSecond(int streams) throws Exception {
    long began = System.nanoTime();
    Callable<Long> stream = () -> read(began + TURN_NANOS);
    long bytes = 0;
    try (var threads = Executors.newFixedThreadPool(streams)) {
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(streams, stream))) {
        bytes += done.get();
      }
    }
    return bytes * 1_000 / (System.nanoTime() - began);
  }

  /// @return bytes of plaintext
  private long read(long untilNanos) throws GeneralSecurityException, InterruptedException {
    Frames frames = new Frames(new ArrayBlockingQueue<>(CALLS_AHEAD * CALL_FRAMES));
    Cipher cipher = cipher(Cipher.DECRYPT_MODE);
    byte[] plain = new byte[BLOCK_BYTES];
    int asked = 0;
    for (int taken = 0; ; taken++) {
      while (asked - taken < CALLS_AHEAD && System.nanoTime() - untilNanos < 0) {
        ClientCalls.asyncServerStreamingCall(
            channels.get(asked++ % NODES).newCall(BulkMethods.read(), CallOptions.DEFAULT),
            ReadRequest.getDefaultInstance(),
            frames);
      }
      if (taken == asked) {
        return (long) taken * CALL_FRAMES * FRAME_BLOCKS * BLOCK_BYTES;
      }
      for (int frame = 0; frame < CALL_FRAMES; frame++) {
        BlockRun run = frames.arrived().take();
        for (int i = 0; i < FRAME_BLOCKS; i++) {
          cipher.doFinal(run.bytes(), run.offset() + i * SEALED_BYTES, SEALED_BYTES, plain, 0);
        }
        BulkMethods.release(run);
      }
    }
  }

  private record Frames(BlockingQueue<BlockRun> arrived)
      implements StreamObserver<BulkMessage<ReadFrame>> {
    @Override
    public void onNext(BulkMessage<ReadFrame> frame) {
      arrived.add(frame.run().orElseThrow());
    }

    @Override
    public void onError(Throwable failure) {
      failure.printStackTrace();
      System.exit(1);
    }

    @Override
    public void onCompleted() {}
  }
}
