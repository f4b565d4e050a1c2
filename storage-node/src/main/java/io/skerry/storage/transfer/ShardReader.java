package io.skerry.storage.transfer;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.security.ServerNames;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Reads and validates the blocks of one shard, in order, from its first source.
final class ShardReader implements AutoCloseable {
  private static final long REPORT_SECONDS = 10;

  private final ReplicationTask.Shard shard;
  private final PeerChannels channels;
  private final StalledStreamMonitor stalls;
  private final Queue<EncryptedBlock> buffered = new ArrayDeque<>();
  private Optional<SourceFrames> frames = Optional.empty();
  private Optional<IncomingChunkValidator> validator = Optional.empty();
  private int blockBytes;
  private boolean ended;
  private boolean failed;
  private boolean corrupt;

  ShardReader(ReplicationTask.Shard shard, PeerChannels channels, StalledStreamMonitor stalls) {
    this.shard = shard;
    this.channels = channels;
    this.stalls = stalls;
  }

  ReplicationTask.Shard shard() {
    return shard;
  }

  /// Returns the plaintext block size. Valid after the first block has been read.
  int blockBytes() {
    return blockBytes;
  }

  /// Returns whether the last call to [#next] threw.
  boolean hasFailed() {
    return failed;
  }

  /// Returns whether the source sent a complete shard that does not match the committed digest.
  boolean isCorrupt() {
    return corrupt;
  }

  /// Reads the remaining blocks, and thereby verifies the shard.
  void drain() {
    while (!ended) {
      var _ = next();
    }
  }

  /// Returns the next block, or an empty buffer after the last one.
  ///
  /// @throws RuntimeException if the shard is unreadable or fails validation
  ByteBuffer next() {
    failed = true;
    while (buffered.isEmpty() && !ended) {
      SourceFrames source = open();
      if (source.hasNext()) {
        accept(source.next());
      } else {
        ended = true;
        verify();
      }
    }
    failed = false;
    return buffered.isEmpty() ? ByteBuffer.allocate(0) : buffered.remove().bytes();
  }

  private void verify() {
    ReplicationTask task = shard.task();
    IncomingChunkValidator received =
        validator.orElseThrow(() -> ChunkFetcher.mismatch(task, "no data"));
    if (!received.digest().equals(task.digest())) {
      corrupt = true;
      reportSuspect(task.sources().getFirst());
      throw ChunkFetcher.mismatch(task, "a different digest");
    }
  }

  /// Asks the source to verify its shard, as a client does, without waiting. The leader is not
  /// told, because one node could then make it distrust all shards of a chunk.
  private void reportSuspect(ReplicationTask.Source source) {
    var _ =
        ClientCalls.futureUnaryCall(
            channels
                .link(source.address(), ServerNames.ofNode(Role.STORAGE, source.name()))
                .channel()
                .newCall(
                    BulkMethods.read(),
                    CallOptions.DEFAULT.withDeadlineAfter(REPORT_SECONDS, TimeUnit.SECONDS)),
            ReadRequest.newBuilder()
                .setCapability(ChunkMessages.proof(source.capability()))
                .setBlocks(1)
                .setSuspect(true)
                .build());
  }

  private SourceFrames open() {
    if (frames.isEmpty()) {
      ReplicationTask task = shard.task();
      frames = Optional.of(new SourceFrames(task, task.sources().get(0), channels, stalls));
    }
    return frames.get();
  }

  private void accept(BulkMessage<ReadFrame> frame) {
    if (validator.isEmpty()) {
      blockBytes = frame.envelope().getBlockBytes();
      validator = Optional.of(new IncomingChunkValidator(blockBytes));
      validator.get().enableDigest(shard.task().digest().algorithm());
    }
    buffered.addAll(ChunkFetcher.validate(validator.get(), frame));
  }

  @Override
  public void close() {
    frames.ifPresent(SourceFrames::close);
  }
}
