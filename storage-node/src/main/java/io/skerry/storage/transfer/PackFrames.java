package io.skerry.storage.transfer;

import io.skerry.proto.rpc.ReadFrame;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.transport.marshal.BulkMessage;

/// Presents a chunk in an external store as the frames of a read from another node.
final class PackFrames implements Frames {
  private final PackReader packs;
  private final ChunkOrigin origin;
  private int next;

  PackFrames(PackReader packs, ChunkOrigin origin) {
    this.packs = packs;
    this.origin = origin;
  }

  @Override
  public boolean hasNext() {
    return next < origin.blocks();
  }

  /// @throws ChunkRefusedException as [PackReader#read] does
  @Override
  public BulkMessage<ReadFrame> next() {
    EncryptedRun run =
        packs.read(origin, next, Math.min(origin.blocksPerRequest(), origin.blocks() - next));
    next = run.endBlock();
    ReadFrame envelope =
        ReadFrame.newBuilder()
            .setChunkLength(origin.length())
            .setChunkChecksum(origin.checksum())
            .setBlockBytes(origin.blockBytes())
            .build();
    return BulkMessage.of(envelope, ChunkMessages.blocks(run));
  }
}
