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
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.net.Congestion;
import io.skerry.transport.net.Sockets;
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

/// Measures an upper bound on Skerry's streaming throughput. One process sends the same bytes to
/// itself repeatedly, without RocksDB, checksums, capabilities or metadata.
///
/// Reads receive blocks through Skerry's gRPC and TLS stack and decrypt them, with no disk I/O.
/// Writes encrypt blocks and send them three times, while the same amount of data is written with
/// direct I/O and synced to files in the directory given as the argument.
///
/// Prints "warm" after warming up. Then, for each input line, prints the MB/s of one reader, four
/// readers, one writer and four writers.
final class BareStreams {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int ENCRYPTED_BYTES = BLOCK_BYTES + 16;
  private static final int FRAME_BLOCKS = 4;
  private static final int CALL_FRAMES = 16;
  private static final int CALLS_AHEAD = 2;
  private static final int CHUNK_FRAMES = 64;
  private static final int CHUNK_BYTES = CHUNK_FRAMES * FRAME_BLOCKS * BLOCK_BYTES;
  private static final int WINDOW_BYTES = 2 << 20;
  private static final int NODES = 3;
  private static final int WARM_UP_ROUNDS = 8;
  private static final long PHASE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// The fixed key and nonce are insecure and suitable only for benchmarking.
  private static final SecretKeySpec KEY = new SecretKeySpec(new byte[32], "AES");

  private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          Runtime.getRuntime().availableProcessors(), Sockets.ioHandlerFactory());
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final ExecutorService disks = Executors.newCachedThreadPool();
  private final ByteBuffer diskBuffer = Arena.global().allocate(4 << 20, 2 << 20).asByteBuffer();
  private final Queue<Path> written = new ConcurrentLinkedQueue<>();
  private final Path directory;

  private interface Stream {
    /// @return bytes of plaintext
    long runUntil(long nanos) throws Exception;
  }

  public static void main(String[] args) {
    try {
      BareStreams bare = new BareStreams(Path.of(args[0]));
      for (int round = 0; round < WARM_UP_ROUNDS; round++) {
        warmUpCipher();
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

  @SuppressWarnings("deprecation") // the replacement requires an additional dependency
  private BareStreams(Path directory) throws GeneralSecurityException, IOException {
    this.directory = directory;
    // Use non-zero data because some disks optimize away zeros.
    diskBuffer.put(0, encrypt(diskBuffer.capacity()), 0, diskBuffer.capacity());
    SelfSignedCertificate identity = new SelfSignedCertificate("localhost", "EC", 256);
    identity.delete();
    MutualTls tls = new MutualTls(identity.key(), List.of(identity.cert()), identity.cert());
    int port = serve(tls);
    for (int node = 0; node < NODES; node++) {
      channels.add(
          NettyChannelBuilder.forAddress(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
              .overrideAuthority("localhost")
              .sslContext(Sockets.tls(tls.clientContext()))
              .channelFactory(() -> Sockets.client(new Congestion()))
              .withOption(ChannelOption.ALLOCATOR, Sockets.allocator())
              .eventLoopGroup(loops)
              .directExecutor()
              .disableRetry()
              .flowControlWindow(WINDOW_BYTES)
              .build());
    }
  }

  private int serve(MutualTls tls) throws GeneralSecurityException, IOException {
    byte[] block = encrypt(BLOCK_BYTES);
    byte[] blocks = new byte[FRAME_BLOCKS * ENCRYPTED_BYTES];
    for (int i = 0; i < FRAME_BLOCKS; i++) {
      System.arraycopy(block, 0, blocks, i * ENCRYPTED_BYTES, ENCRYPTED_BYTES);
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
        .channelFactory(() -> Sockets.server(accepted -> {}, opened -> {}))
        .withChildOption(ChannelOption.ALLOCATOR, Sockets.allocator())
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

  private static byte[] encrypt(int bytes) throws GeneralSecurityException {
    return cipher(Cipher.ENCRYPT_MODE).doFinal(new byte[bytes]);
  }

  /// The JIT enables the cipher intrinsics based on call count, not data volume.
  private static void warmUpCipher() throws GeneralSecurityException {
    byte[] ciphertext = encrypt(1 << 10);
    Cipher cipher = cipher(Cipher.DECRYPT_MODE);
    for (int i = 0; i < 10_000; i++) {
      cipher.doFinal(ciphertext);
      encrypt(1 << 10);
    }
  }

  private String round() throws Exception {
    StringJoiner results = new StringJoiner(" ");
    for (Stream kind : List.<Stream>of(this::read, this::write)) {
      results.add(megabytesPerSecond(kind, 1) + " " + megabytesPerSecond(kind, 4));
    }
    while (!written.isEmpty()) {
      Files.delete(written.remove());
    }
    return results.toString();
  }

  private long megabytesPerSecond(Stream kind, int streams) throws Exception {
    long start = System.nanoTime();
    Callable<Long> stream = () -> kind.runUntil(start + PHASE_NANOS);
    long bytes = 0;
    try (var threads = Executors.newFixedThreadPool(streams)) {
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(streams, stream))) {
        bytes += done.get();
      }
    }
    return bytes * 1_000 / (System.nanoTime() - start);
  }

  private long read(long untilNanos) throws GeneralSecurityException, InterruptedException {
    Frames frames = new Frames(new ArrayBlockingQueue<>(CALLS_AHEAD * CALL_FRAMES));
    Cipher cipher = cipher(Cipher.DECRYPT_MODE);
    byte[] plain = new byte[BLOCK_BYTES];
    int requested = 0;
    for (int received = 0; ; received++) {
      while (requested - received < CALLS_AHEAD && System.nanoTime() - untilNanos < 0) {
        ClientCalls.asyncServerStreamingCall(
            channels.get(requested++ % NODES).newCall(BulkMethods.read(), CallOptions.DEFAULT),
            ReadRequest.getDefaultInstance(),
            frames);
      }
      if (received == requested) {
        return (long) received * CALL_FRAMES * FRAME_BLOCKS * BLOCK_BYTES;
      }
      for (int frame = 0; frame < CALL_FRAMES; frame++) {
        BlockRun run = frames.arrived().take();
        for (int i = 0; i < FRAME_BLOCKS; i++) {
          cipher.doFinal(
              run.bytes(), run.offset() + i * ENCRYPTED_BYTES, ENCRYPTED_BYTES, plain, 0);
        }
        BulkMethods.release(run);
      }
    }
  }

  private long write(long untilNanos) throws Exception {
    Queue<Callable<?>> pending = new ArrayDeque<>();
    long bytes = 0;
    for (; System.nanoTime() - untilNanos < 0; bytes += CHUNK_BYTES) {
      int previousChunkTasks = pending.size();
      for (int node = 0; node < NODES; node++) {
        pending.add(disks.submit(this::store)::get);
      }
      sendChunk().forEach(call -> pending.add(call::read));
      for (int i = 0; i < previousChunkTasks; i++) {
        pending.remove().call();
      }
    }
    for (Callable<?> last : pending) {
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
    byte[] ciphertext = new byte[FRAME_BLOCKS * ENCRYPTED_BYTES];
    BlockRun run = new BlockRun(0, new int[FRAME_BLOCKS], ciphertext, 0, ciphertext.length);
    for (int frame = 0; frame < CHUNK_FRAMES; frame++) {
      for (int i = 0; i < FRAME_BLOCKS; i++) {
        cipher.init(
            Cipher.ENCRYPT_MODE, KEY, new GCMParameterSpec(128, nonce.putInt(0, i + 1).array()));
        cipher.doFinal(plain, 0, BLOCK_BYTES, ciphertext, i * ENCRYPTED_BYTES);
      }
      for (var call : calls) {
        call.write(BulkMessage.of(WriteFrame.getDefaultInstance(), run));
      }
    }
    calls.forEach(BlockingClientCall::halfClose);
    return calls;
  }

  private Path store() throws IOException {
    Path path = Files.createTempFile(directory, "bare", "");
    written.add(path);
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
      while (file.position() < CHUNK_BYTES) {
        file.write(diskBuffer.duplicate());
      }
      file.force(false);
    }
    return path;
  }

  private static void fail(Throwable failure) {
    failure.printStackTrace();
    System.exit(1);
  }

  private record Sink(StreamObserver<Receipt> response)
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
      response.onNext(Receipt.getDefaultInstance());
      response.onCompleted();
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
