package io.skerry.storage.transfer;

import io.skerry.proto.rpc.ReadFrame;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/// Reads and validates the blocks of one shard, in order, from its first source.
final class ShardReader implements AutoCloseable {
  private final ReplicationTask.Fragment shard;
  private final PeerChannels channels;
  private final StalledStreamMonitor stalls;
  private final Queue<EncryptedBlock> here = new ArrayDeque<>();
  private Optional<SourceFrames> frames = Optional.empty();
  private Optional<IncomingChunkValidator> assembly = Optional.empty();
  private int blockBytes;
  private boolean ended;
  private boolean failed;

  ShardReader(ReplicationTask.Fragment shard, PeerChannels channels, StalledStreamMonitor stalls) {
    this.shard = shard;
    this.channels = channels;
    this.stalls = stalls;
  }

  ReplicationTask.Fragment shard() {
    return shard;
  }

  /// Returns the plaintext block size. Valid after the first block has been read.
  int blockBytes() {
    return blockBytes;
  }

  /// Returns whether the last call to [#next] threw.
  boolean failed() {
    return failed;
  }

  /// Returns the next block, or an empty buffer after the last one.
  ///
  /// @throws RuntimeException if the shard is unreadable or fails validation
  ByteBuffer next() {
    failed = true;
    while (here.isEmpty() && !ended) {
      SourceFrames source = open();
      if (source.hasNext()) {
        take(source.next());
      } else {
        ended = true;
        ReplicationTask order = shard.order();
        assembly
            .orElseThrow(() -> ChunkFetcher.different(order, "no data"))
            .finish(order.length(), order.checksum());
      }
    }
    failed = false;
    return here.isEmpty() ? ByteBuffer.allocate(0) : here.remove().bytes();
  }

  private SourceFrames open() {
    if (frames.isEmpty()) {
      ReplicationTask order = shard.order();
      frames = Optional.of(SourceFrames.open(order, order.sources().get(0), channels, stalls));
    }
    return frames.get();
  }

  private void take(BulkMessage<ReadFrame> frame) {
    if (assembly.isEmpty()) {
      blockBytes = frame.envelope().getBlockBytes();
      assembly = Optional.of(new IncomingChunkValidator(blockBytes));
    }
    if (frame.payloadBytes() > 0) {
      here.addAll(assembly.get().accept(ChunkMessages.run(frame.run().orElseThrow())));
    }
  }

  @Override
  public void close() {
    frames.ifPresent(SourceFrames::close);
  }
}
