package io.skerry.storage.testing;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.EncryptedBlockBatch;
import io.skerry.proto.rpc.PutReply;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.PutResult;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/// A minimal gRPC client for one storage node.
public final class TestChunkClient implements AutoCloseable {
  private static final long DEADLINE_SECONDS = 60;
  private static final int FRAME_BYTES = 512 << 10;

  private final ManagedChannel channel;

  public TestChunkClient(TestNodeDirectory node, MutualTls identity) throws SSLException {
    this.channel =
        NettyChannelBuilder.forAddress("127.0.0.1", node.port())
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.client(identity))
            .overrideAuthority(ServerNames.ofNode(Role.STORAGE, node.name()))
            .build();
  }

  /// Returns the raw channel, for requests that a real client would not send.
  public ManagedChannel channel() {
    return channel;
  }

  /// Sends a large read request but never half-closes. Uses a streaming call type, because gRPC
  /// does not otherwise flush it.

  public void startIncompleteRead() {
    var asStream =
        ChunkServiceGrpc.getReadMethod().toBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    var call = channel.newCall(asStream, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(
        ReadRequest.newBuilder()
            .setCapability(CapabilityProof.newBuilder().setPrincipal("x".repeat(1_000_000)))
            .build());
  }

  /// Writes the whole chunk.
  ///
  /// @throws io.grpc.StatusRuntimeException if the node returns an error
  public Receipt write(PresentedCapability capability, TestChunk chunk) {
    return await(begin(capability, chunk).send(chunk).end(chunk.length(), chunk.checksum()));
  }

  /// Opens a write stream and sends its header.
  public OpenWrite begin(PresentedCapability capability, TestChunk chunk) {
    OpenWrite write = new OpenWrite();
    write.frames =
        ChunkServiceGrpc.newStub(channel)
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
            .write(write);
    write.frames.onNext(
        WriteFrame.newBuilder()
            .setHeader(
                WriteHeader.newBuilder()
                    .setSha512(true)
                    .setCapability(ChunkMessages.proof(capability))
                    .setBlockBytes(chunk.blockBytes()))
            .build());
    return write;
  }

  /// Writes the whole chunk to this node, which forwards it to `targets`.
  ///
  /// @return one response per node
  /// @throws io.grpc.StatusRuntimeException if the node returns an error
  public List<RelayReply> relay(
      PresentedCapability capability, List<RelayTarget> targets, TestChunk chunk) {
    List<RelayReply> responses = new CopyOnWriteArrayList<>();
    CompletableFuture<Receipt> done = new CompletableFuture<>();
    OpenWrite write = new OpenWrite();
    write.frames =
        ChunkServiceGrpc.newStub(channel)
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
            .relay(
                new StreamObserver<>() {
                  @Override
                  public void onNext(RelayReply response) {
                    responses.add(response);
                  }

                  @Override
                  public void onError(Throwable failure) {
                    done.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {
                    done.complete(Receipt.getDefaultInstance());
                  }
                });
    write.frames.onNext(
        WriteFrame.newBuilder()
            .setHeader(
                WriteHeader.newBuilder()
                    .setSha512(true)
                    .setCapability(ChunkMessages.proof(capability))
                    .addAllForwardTo(targets)
                    .setBlockBytes(chunk.blockBytes()))
            .build());
    var _ = write.send(chunk).end(chunk.length(), chunk.checksum());
    var _ = await(done);
    return responses;
  }

  /// Writes the whole chunk in one message.
  ///
  /// @throws io.grpc.StatusRuntimeException if the node returns an error
  public Receipt put(PresentedCapability capability, TestChunk chunk) {
    return put(capability, request(capability, chunk));
  }

  public Receipt put(PresentedCapability capability, PutRequest request) {
    PutRequest.Builder authorized = request.toBuilder();
    authorized.getHeaderBuilder().setCapability(ChunkMessages.proof(capability));
    PutResult result = put(List.of(authorized.build())).getFirst();
    if (result.hasFailure()) {
      ErrorCode code = ErrorCode.ofNumber(result.getFailure().getCode());
      throw ErrorTrailer.exception(code, result.getFailure().getMessage());
    }
    return result.getReceipt();
  }

  /// Sends one batch and returns its results in the order of the chunks.
  public List<PutResult> put(List<PutRequest> messages) {
    return put(messages, () -> {});
  }

  /// @param beforeEnd runs after the last message, while the stream is still open
  public List<PutResult> put(List<PutRequest> messages, Runnable beforeEnd) {
    List<PutResult> results = new CopyOnWriteArrayList<>();
    CompletableFuture<Receipt> done = new CompletableFuture<>();
    StreamObserver<PutRequest> requests =
        ChunkServiceGrpc.newStub(channel)
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
            .put(
                new StreamObserver<>() {
                  @Override
                  public void onNext(PutReply reply) {
                    results.addAll(reply.getResultsList());
                  }

                  @Override
                  public void onError(Throwable failure) {
                    done.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {
                    done.complete(Receipt.getDefaultInstance());
                  }
                });
    messages.forEach(requests::onNext);
    beforeEnd.run();
    requests.onCompleted();
    var _ = await(done);
    return results.stream().sorted(Comparator.comparingInt(PutResult::getIndex)).toList();
  }

  /// Returns the message that puts a whole chunk.
  public static PutRequest request(PresentedCapability capability, TestChunk chunk) {
    return PutRequest.newBuilder()
        .setHeader(
            WriteHeader.newBuilder()
                .setSha512(true)
                .setCapability(ChunkMessages.proof(capability))
                .setBlockBytes(chunk.blockBytes()))
        .setBlocks(message(chunk.run(0, chunk.blocks().size())))
        .setEnd(WriteEnd.newBuilder().setLength(chunk.length()).setChecksum(chunk.checksum()))
        .build();
  }

  /// Encodes blocks with the generated protobuf code, which the node's custom marshaller must
  /// accept.
  public static EncryptedBlockBatch message(EncryptedRun run) {
    return EncryptedBlockBatch.newBuilder()
        .setFirstBlock(run.firstBlock())
        .addAllChecksums(run.checksums())
        .addAllLengths(run.lengths())
        .setPayload(ByteString.copyFrom(run.payload().duplicate()))
        .build();
  }

  public static Receipt await(CompletableFuture<Receipt> receipt) {
    try {
      return receipt.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw e;
    }
  }

  /// Reads a range of blocks, in order.
  public List<ByteBuffer> read(PresentedCapability capability, int firstBlock, int blocks) {
    Iterator<ReadFrame> frames =
        ChunkServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
            .read(
                ReadRequest.newBuilder()
                    .setCapability(ChunkMessages.proof(capability))
                    .setFirstBlock(firstBlock)
                    .setBlocks(blocks)
                    .build());
    List<ByteBuffer> read = new ArrayList<>();
    int encryptedBlockBytes = 0;
    while (frames.hasNext()) {
      ReadFrame frame = frames.next();
      encryptedBlockBytes = Math.max(encryptedBlockBytes, frame.getBlockBytes() + 16);
      ByteBuffer payload = ByteBuffer.wrap(frame.getBlocks().getPayload().toByteArray());
      Iterator<Integer> lengths = frame.getBlocks().getLengthsList().iterator();
      while (payload.hasRemaining()) {
        int bytes =
            lengths.hasNext() ? lengths.next() : Math.min(encryptedBlockBytes, payload.remaining());
        read.add(payload.slice(payload.position(), bytes));
        payload.position(payload.position() + bytes);
      }
    }
    return read;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /// A write that the test drives frame by frame.
  public static final class OpenWrite implements ClientResponseObserver<WriteFrame, Receipt> {
    private final CompletableFuture<Receipt> receipt = new CompletableFuture<>();
    private StreamObserver<WriteFrame> frames = new Unconnected();

    public OpenWrite send(TestChunk chunk) {
      int step = Math.max(1, FRAME_BYTES / chunk.blockBytes());
      for (int block = 0; block < chunk.blocks().size(); block += step) {
        send(message(chunk.run(block, Math.min(step, chunk.blocks().size() - block))));
      }
      return this;
    }

    public OpenWrite send(EncryptedBlockBatch blocks) {
      frames.onNext(WriteFrame.newBuilder().setBlocks(blocks).build());
      return this;
    }

    public CompletableFuture<Receipt> end(int length, int checksum) {
      frames.onNext(
          WriteFrame.newBuilder()
              .setEnd(WriteEnd.newBuilder().setLength(length).setChecksum(checksum))
              .build());
      frames.onCompleted();
      return receipt;
    }

    public CompletableFuture<Receipt> receipt() {
      return receipt;
    }

    public void cancel() {
      frames.onError(new IllegalStateException("cancelled by the test"));
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WriteFrame> request) {}

    @Override
    public void onNext(Receipt value) {
      receipt.complete(value);
    }

    @Override
    public void onError(Throwable failure) {
      receipt.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      receipt.completeExceptionally(new IllegalStateException("no receipt"));
    }
  }

  private static final class Unconnected implements StreamObserver<WriteFrame> {
    @Override
    public void onNext(WriteFrame value) {
      throw new IllegalStateException("not connected");
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
