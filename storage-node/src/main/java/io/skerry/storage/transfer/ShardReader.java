package io.skerry.storage.transfer;

import io.skerry.proto.rpc.ReadFrame;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/// Reads and validates the blocks of one shard, in order, from its first source.
final class ShardReader implements AutoCloseable {
  private final ReplicationTask.Shard shard;
  private final PeerChannels channels;
  private final StalledStreamMonitor stalls;
  private final Queue<EncryptedBlock> buffered = new ArrayDeque<>();
  private Optional<SourceFrames> frames = Optional.empty();
  private Optional<IncomingChunkValidator> validator = Optional.empty();
  private int blockBytes;
  private boolean ended;
  private boolean failed;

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
        ReplicationTask task = shard.task();
        validator
            .orElseThrow(() -> ChunkFetcher.mismatch(task, "no data"))
            .finish(task.length(), task.checksum());
      }
    }
    failed = false;
    return buffered.isEmpty() ? ByteBuffer.allocate(0) : buffered.remove().bytes();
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
    }
    buffered.addAll(ChunkFetcher.validate(validator.get(), frame));
  }

  @Override
  public void close() {
    frames.ifPresent(SourceFrames::close);
  }
}
