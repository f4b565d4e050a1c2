import com.sun.nio.file.ExtendedOpenOption;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.ssl.util.SelfSignedCertificate;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.net.Congestion;
import io.skerry.transport.net.Sockets;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// What is left of streams when all is taken away that could be. There is no RocksDB, checksum,
/// capability or metadata; one process sends itself the same bytes again and again.
/// - Reading: sealed blocks pass Skerry's gRPC and TLS, and are opened. There is no disk.
/// - Writing: blocks are sealed and pass them three times. Beside that, without a copy in memory,
///   as many bytes go to new files in the folder that is the argument, and are synced.
///
/// It warms up and says so; then for each line of its input it prints the MB/s of one reader, four
/// readers, one writer and four writers.
final class BareStreams {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int SEALED_BYTES = BLOCK_BYTES + 16;
  private static final int FRAME_BLOCKS = 4;
  private static final int CALL_FRAMES = 16;
  private static final int CALLS_AHEAD = 2;
  private static final int CHUNK_FRAMES = 64;
  private static final int CHUNK_BYTES = CHUNK_FRAMES * FRAME_BLOCKS * BLOCK_BYTES;
  private static final int WINDOW_BYTES = 2 << 20;
  private static final int NODES = 3;
  private static final int WARM_UP_ROUNDS = 8;
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// These protect nothing.
  private static final SecretKeySpec KEY = new SecretKeySpec(new byte[32], "AES");

  private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(Runtime.getRuntime().availableProcessors(), Sockets.loops());
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final ExecutorService disks = Executors.newCachedThreadPool();
  private final ByteBuffer onDisk = Arena.global().allocate(4 << 20, 2 << 20).asByteBuffer();
  private final Queue<Path> written = new ConcurrentLinkedQueue<>();
  private final Path folder;

  private interface Stream {
    /// @return bytes of plaintext
    long until(long nanos) throws Exception;
  }

  public static void main(String[] args) {
    try {
      BareStreams bare = new BareStreams(Path.of(args[0]));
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
      fail(e);
    }
  }

  @SuppressWarnings("deprecation") // its successor is in a library that Skerry does not have
  private BareStreams(Path folder) throws GeneralSecurityException, IOException {
    this.folder = folder;
    onDisk.put(0, seal(onDisk.capacity()), 0, onDisk.capacity()); // some disks skip zeros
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
              .flowControlWindow(WINDOW_BYTES)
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
        .flowControlWindow(WINDOW_BYTES)
        .addService(
            ServerServiceDefinition.builder(ChunkServiceGrpc.SERVICE_NAME)
                .addMethod(BulkMethods.read(), ServerCalls.asyncServerStreamingCall(read))
                .addMethod(BulkMethods.write(), ServerCalls.asyncClientStreamingCall(Sink::new))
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
      seal(1 << 10);
    }
  }

  private String round() throws Exception {
    StringJoiner figures = new StringJoiner(" ");
    for (Stream kind : List.<Stream>of(this::read, this::write)) {
      figures.add(megabytesPerSecond(kind, 1) + " " + megabytesPerSecond(kind, 4));
    }
    while (!written.isEmpty()) {
      Files.delete(written.remove());
    }
    return figures.toString();
  }

  private long megabytesPerSecond(Stream kind, int streams) throws Exception {
    long began = System.nanoTime();
    Callable<Long> stream = () -> kind.until(began + TURN_NANOS);
    long bytes = 0;
    try (var threads = Executors.newFixedThreadPool(streams)) {
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(streams, stream))) {
        bytes += done.get();
      }
    }
    return bytes * 1_000 / (System.nanoTime() - began);
  }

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

  private long write(long untilNanos) throws Exception {
    Queue<Callable<?>> awaited = new ArrayDeque<>();
    long bytes = 0;
    for (; System.nanoTime() - untilNanos < 0; bytes += CHUNK_BYTES) {
      int ofChunkBefore = awaited.size();
      for (int node = 0; node < NODES; node++) {
        awaited.add(disks.submit(this::store)::get);
      }
      sendChunk().forEach(call -> awaited.add(call::read));
      for (int i = 0; i < ofChunkBefore; i++) {
        awaited.remove().call();
      }
    }
    for (Callable<?> last : awaited) {
      last.call();
    }
    return bytes;
  }

  private List<BlockingClientCall<BulkMessage<WriteFrame>, Receipt>> sendChunk() throws Exception {
    CallOptions options = CallOptions.DEFAULT.withOnReadyThreshold(WINDOW_BYTES / 4);
    var calls =
        channels.stream()
            .map(
                node -> ClientCalls.blockingClientStreamingCall(node, BulkMethods.write(), options))
            .toList();
    Cipher cipher = cipher(Cipher.ENCRYPT_MODE);
    ByteBuffer nonce = ByteBuffer.allocate(12);
    byte[] plain = new byte[BLOCK_BYTES];
    byte[] sealed = new byte[FRAME_BLOCKS * SEALED_BYTES];
    BlockRun run = new BlockRun(0, new int[FRAME_BLOCKS], sealed, 0, sealed.length);
    for (int frame = 0; frame < CHUNK_FRAMES; frame++) {
      for (int i = 0; i < FRAME_BLOCKS; i++) {
        cipher.init(
            Cipher.ENCRYPT_MODE, KEY, new GCMParameterSpec(128, nonce.putInt(0, i + 1).array()));
        cipher.doFinal(plain, 0, BLOCK_BYTES, sealed, i * SEALED_BYTES);
      }
      for (var call : calls) {
        call.write(BulkMessage.of(WriteFrame.getDefaultInstance(), run));
      }
    }
    calls.forEach(BlockingClientCall::halfClose);
    return calls;
  }

  private Path store() throws IOException {
    Path path = Files.createTempFile(folder, "bare", "");
    written.add(path);
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
      while (file.position() < CHUNK_BYTES) {
        file.write(onDisk.duplicate());
      }
      file.force(false);
    }
    return path;
  }

  private static void fail(Throwable failure) {
    failure.printStackTrace();
    System.exit(1);
  }

  private record Sink(StreamObserver<Receipt> answer)
      implements StreamObserver<BulkMessage<WriteFrame>> {
    @Override
    public void onNext(BulkMessage<WriteFrame> frame) {
      BulkMethods.release(frame.run().orElseThrow());
    }

    @Override
    public void onError(Throwable failure) {
      fail(failure);
    }

    @Override
    public void onCompleted() {
      answer.onNext(Receipt.getDefaultInstance());
      answer.onCompleted();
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
      fail(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
