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

/// The blocks of one fragment, one after the other, from the node that has it.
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

  /// Plaintext bytes of a block, once there was one.
  int blockBytes() {
    return blockBytes;
  }

  /// Whether it could not be read.
  boolean failed() {
    return failed;
  }

  /// The next block; without bytes behind the last.
  ///
  /// @throws RuntimeException if the fragment cannot be read or is not what it should be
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
            .orElseThrow(() -> ChunkFetcher.different(order, "no frame"))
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
