package io.skerry.storage.server;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.CapabilityProof;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.EncryptedBlockBatch;
import io.skerry.proto.rpc.PutReply;
import io.skerry.proto.rpc.PutRequest;
import io.skerry.proto.rpc.PutResult;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteEnd;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.PresentedCapability;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.testing.TestChunk;
import io.skerry.storage.testing.TestChunkClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A storage node RPC for fuzzing: a valid call with random mutations.
final class RandomStream {
  private static final int DEADLINE_SECONDS = 20;
  private static final int[] BOUNDARY_VALUES = {
    0, 1, 15, 16, 17, 4_096, 65_536, Integer.MAX_VALUE, -1
  };

  private final Random random;
  private final TestChunk content;
  private final MethodDescriptor<byte[], byte[]> method;
  private final List<byte[]> messages = new ArrayList<>();
  private final List<String> mutations = new ArrayList<>();

  RandomStream(
      Random random, PresentedCapability write, PresentedCapability read, TestChunk content) {
    this.random = random;
    this.content = content;
    String[] names = {"Write", "Write", "Relay", "Put", "Read"};
    String name = names[random.nextInt(names.length)];
    switch (name) {
      case "Put" -> messages.add(put(proof(write)).toByteArray());
      case "Read" -> messages.add(read(proof(read)).toByteArray());
      default -> frames(proof(write), name.equals("Relay")).forEach(it -> messages.add(bytes(it)));
    }
    if (oneIn(8)) {
      flipBit();
    }
    method = method(name);
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private int number() {
    return oneIn(2) ? BOUNDARY_VALUES[random.nextInt(BOUNDARY_VALUES.length)] : random.nextInt(100);
  }

  private CapabilityProof proof(PresentedCapability capability) {
    CapabilityProof.Builder proof = ChunkMessages.proof(capability).toBuilder();
    if (oneIn(12)) {
      mutations.add("capability");
      switch (random.nextInt(7)) {
        case 0 -> proof.setMac(ByteString.copyFrom(new byte[number() & 0xff]));
        case 1 -> proof.setPg(number());
        case 2 -> proof.setEpoch(number());
        case 3 -> proof.setOperation(number());
        case 4 -> proof.setPrincipal("user/\u0000bob");
        case 5 -> proof.setExpiresAtMillis(random.nextLong());
        default -> proof.setKeyVersion(number());
      }
    }
    return proof.build();
  }

  private WriteHeader header(CapabilityProof proof, boolean relay) {
    WriteHeader.Builder header =
        WriteHeader.newBuilder().setCapability(proof).setBlockBytes(content.blockBytes());
    if (oneIn(12)) {
      mutations.add("block size");
      header.setBlockBytes(number());
    }
    for (int i = relay ? random.nextInt(3) : 0; i > 0; i--) {
      mutations.add("target");
      header.addForwardTo(
          RelayTarget.newBuilder()
              .setCapability(oneIn(3) ? CapabilityProof.getDefaultInstance() : proof)
              .setNode(number())
              .setName(oneIn(3) ? "" : "s" + number())
              .setAddress(oneIn(3) ? "x:" + number() : "127.0.0.1:1"));
    }
    return header.build();
  }

  private EncryptedBlockBatch blocks(int first, int count) {
    EncryptedBlockBatch.Builder blocks =
        TestChunkClient.message(content.run(first, count)).toBuilder();
    if (!oneIn(12)) {
      return blocks.build();
    }
    mutations.add("blocks");
    switch (random.nextInt(6)) {
      case 0 -> blocks.setFirstBlock(number());
      case 1 -> blocks.addChecksums(number());
      case 2 -> blocks.clearChecksums();
      case 3 -> blocks.setPayload(blocks.getPayload().substring(random.nextInt(count * 16)));
      case 4 -> blocks.setPayload(blocks.getPayload().concat(blocks.getPayload()));
      default -> blocks.addLengths(number());
    }
    return blocks.build();
  }

  private WriteEnd end() {
    WriteEnd.Builder end =
        WriteEnd.newBuilder().setLength(content.length()).setChecksum(content.checksum());
    if (oneIn(12)) {
      mutations.add("end");
      return (oneIn(2) ? end.setLength(number()) : end.setChecksum(number())).build();
    }
    return end.build();
  }

  private PutRequest put(CapabilityProof proof) {
    PutRequest.Builder request = PutRequest.newBuilder();
    request.setHeader(header(proof, /* relay= */ false)).setEnd(end());
    int count = content.blocks().size();
    return (count == 0 ? request : request.setBlocks(blocks(0, count))).build();
  }

  private ReadRequest read(CapabilityProof proof) {
    return ReadRequest.newBuilder()
        .setCapability(proof)
        .setFirstBlock(number())
        .setBlocks(number())
        .setSuspect(oneIn(4))
        .build();
  }

  private List<WriteFrame> frames(CapabilityProof proof, boolean relay) {
    List<WriteFrame> frames = new ArrayList<>();
    frames.add(WriteFrame.newBuilder().setHeader(header(proof, relay)).build());
    int all = content.blocks().size();
    for (int first = 0; first < all; ) {
      int count = 1 + random.nextInt(all - first);
      frames.add(WriteFrame.newBuilder().setBlocks(blocks(first, count)).build());
      first += count;
    }
    frames.add(WriteFrame.newBuilder().setEnd(end()).build());
    if (oneIn(4)) {
      int index = random.nextInt(frames.size());
      int other = random.nextInt(frames.size());
      switch (random.nextInt(4)) {
        case 0 -> frames.remove(index);
        case 1 -> frames.add(other, frames.get(index));
        case 2 -> frames.set(other, frames.get(index));
        default -> frames.add(index, WriteFrame.getDefaultInstance());
      }
      mutations.add("order");
    }
    return frames;
  }

  private static byte[] bytes(WriteFrame frame) {
    return frame.toByteArray();
  }

  /// Flips one bit in one message, which may make it unparsable.
  private void flipBit() {
    byte[] message =
        messages.isEmpty() ? new byte[0] : messages.get(random.nextInt(messages.size()));
    if (message.length > 0) {
      message[random.nextInt(Math.min(200, message.length))] ^= (byte) (1 << random.nextInt(8));
      mutations.add("bit flip");
    }
  }

  /// Sends the call and returns the node's error, or empty on success.
  Optional<Throwable> send(Channel channel) {
    CompletableFuture<Optional<Throwable>> result = new CompletableFuture<>();
    StreamObserver<byte[]> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(
                method, CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)),
            new StreamObserver<>() {
              @Override
              public void onNext(byte[] response) {
                if ("Put".equals(method.getBareMethodName())) {
                  putFailure(response).ifPresent(it -> result.complete(Optional.of(it)));
                }
              }

              @Override
              public void onError(Throwable failure) {
                result.complete(Optional.of(failure));
              }

              @Override
              public void onCompleted() {
                result.complete(Optional.empty());
              }
            });
    messages.forEach(requests::onNext);
    requests.onCompleted();
    return result.join();
  }

  private static Optional<Throwable> putFailure(byte[] response) {
    try {
      return PutReply.parseFrom(response).getResultsList().stream()
          .filter(PutResult::hasFailure)
          .findFirst()
          .map(it -> ErrorTrailer.exception(Status.UNKNOWN, it.getFailure()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return method.getBareMethodName()
        + " of "
        + content.length()
        + " bytes, mutations: "
        + mutations;
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return MethodDescriptor.<byte[], byte[]>newBuilder()
        .setType(MethodType.BIDI_STREAMING)
        .setFullMethodName(
            MethodDescriptor.generateFullMethodName(ChunkServiceGrpc.SERVICE_NAME, name))
        .setRequestMarshaller(new RawMarshaller())
        .setResponseMarshaller(new RawMarshaller())
        .build();
  }

  private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
