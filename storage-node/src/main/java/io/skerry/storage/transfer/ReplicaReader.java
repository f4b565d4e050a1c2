package io.skerry.storage.transfer;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMethods;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Reads blocks from the replicas at other sites, for the site cache. Blocking and thread-safe.
public final class ReplicaReader {
  private final PeerChannels channels;
  private final StalledStreamMonitor stalls;
  private final LongAdder bytesRead = new LongAdder();

  /// @param stalls aborts a stalled replica so that the next one is tried
  public ReplicaReader(PeerChannels channels, StalledStreamMonitor stalls) {
    this.channels = channels;
    this.stalls = stalls;
  }

  /// Returns the number of bytes received from other sites.
  public long bytesRead() {
    return bytesRead.sum();
  }

  /// Returns consecutive blocks, with explicit lengths, from the first replica that provides them.
  /// The blocks are not verified.
  ///
  /// @throws ChunkRefusedException `ORIGIN_UNAVAILABLE` if none does
  public EncryptedRun read(ChunkOrigin origin, int first, int count) {
    List<String> reasons = new ArrayList<>();
    var range = new SourceFrames.Range(first, count, count * origin.blockBytes());
    for (ReplicationTask.Source source :
        channels.unresponsive().prioritize(origin.replicas(), ReplicationTask.Source::name)) {
      try (SourceFrames frames = new SourceFrames(range, source, channels, stalls)) {
        return EncryptedRun.concat(first, blocks(frames, count, origin.blockBytes()));
      } catch (StatusRuntimeException | ChunkRefusedException | IllegalArgumentException e) {
        reasons.add(source.name() + ": " + ErrorTrailer.reason(e));
      }
    }
    throw new ChunkRefusedException(
        ErrorCode.ORIGIN_UNAVAILABLE, "cannot read from another site: " + reasons);
  }

  private List<ByteBuffer> blocks(SourceFrames frames, int count, int blockBytes) {
    int fullBytes = blockBytes + BlockLayout.TAG_BYTES;
    List<ByteBuffer> blocks = new ArrayList<>(count);
    while (frames.hasNext()) {
      BlockRun run = frames.next().run().orElseThrow(ReplicaReader::malformed);
      bytesRead.add(run.length());
      ByteBuffer payload = ByteBuffer.wrap(run.bytes(), run.offset(), run.length());
      for (int i = 0; i < run.blocks(); i++) {
        int size = run.hasLengths() ? run.length(i) : Math.min(fullBytes, payload.remaining());
        if (blocks.size() == count
            || size > payload.remaining()
            || !BlockLayout.isValidEncryptedLength(size, blockBytes)) {
          throw malformed();
        }
        // Copied, because a frame can be much larger than its blocks.
        byte[] block = new byte[size];
        payload.get(block);
        blocks.add(ByteBuffer.wrap(block));
      }
      BulkMethods.release(run);
    }
    if (blocks.size() < count) {
      throw malformed();
    }
    return blocks;
  }

  private static ChunkRefusedException malformed() {
    return new ChunkRefusedException(ErrorCode.CHECKSUM_MISMATCH, "returned malformed blocks");
  }
}
