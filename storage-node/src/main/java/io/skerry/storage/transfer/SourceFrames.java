package io.skerry.storage.transfer;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import io.skerry.transport.net.Congestion;
import io.skerry.transport.security.ServerNames;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Streams a chunk from a source node, aborting if the source stalls. Only the time spent waiting
/// for the source counts, not that for the local disk.
final class SourceFrames implements Frames, StalledStreamMonitor.Stream {
  private static final long DEADLINE_SECONDS = 30;

  /// Rate used to compute the deadline. Very low, because all fetches of a site share one link and
  /// an aborted fetch starts over.
  private static final long SLOWEST_BYTES_PER_SECOND = 8 * 1024;

  private final Context.CancellableContext context;
  private final Iterator<BulkMessage<ReadFrame>> frames;
  private final Congestion congestion;
  private final StalledStreamMonitor stalls;
  private final UnresponsiveSources unresponsive;
  private final String source;
  private volatile long waitingSince = NOT_WAITING;
  private volatile long congestionBaselineNanos;
  private volatile boolean aborted;

  /// @param blocks 0 to read to the end of the chunk
  /// @param bytes the approximate size, from which the deadline is computed
  record Range(int firstBlock, int blocks, int bytes) {}

  /// Starts reading the task's whole chunk.
  SourceFrames(
      ReplicationTask task,
      ReplicationTask.Source source,
      PeerChannels channels,
      StalledStreamMonitor stalls) {
    this(new Range(0, 0, task.length()), source, channels, stalls);
  }

  /// Starts the read. A connection failure surfaces when the first frame is requested.
  SourceFrames(
      Range range,
      ReplicationTask.Source source,
      PeerChannels channels,
      StalledStreamMonitor stalls) {
    PeerChannels.Link link =
        channels.link(source.address(), ServerNames.ofNode(Role.STORAGE, source.name()));
    this.congestion = link.congestion();
    this.stalls = stalls;
    this.unresponsive = channels.unresponsive();
    this.source = source.name();
    this.context = Context.current().withCancellation();
    Context outer = context.attach();
    try {
      this.frames =
          ClientCalls.blockingServerStreamingCall(
              link.channel(),
              BulkMethods.read(),
              CallOptions.DEFAULT.withDeadlineAfter(
                  DEADLINE_SECONDS + range.bytes() / SLOWEST_BYTES_PER_SECOND, TimeUnit.SECONDS),
              ReadRequest.newBuilder()
                  .setCapability(ChunkMessages.proof(source.capability()))
                  .setFirstBlock(range.firstBlock())
                  .setBlocks(range.blocks())
                  .build());
    } finally {
      context.detach(outer);
    }
    stalls.add(this);
  }

  @Override
  public boolean hasNext() {
    try {
      boolean more = awaitFrame();
      if (!more) {
        unresponsive.markResponsive(source);
      }
      return more;
    } catch (StatusRuntimeException e) {
      if (!aborted) {
        throw e;
      }
      unresponsive.markUnresponsive(source);
      throw new ChunkRefusedException(ErrorCode.UNAVAILABLE, "the source has stalled", e);
    }
  }

  private boolean awaitFrame() {
    waitingSince = System.nanoTime();
    congestionBaselineNanos = congestion.delayNanos();
    try {
      return frames.hasNext();
    } finally {
      waitingSince = NOT_WAITING;
    }
  }

  @Override
  public BulkMessage<ReadFrame> next() {
    return frames.next();
  }

  @Override
  public long waitingSinceNanos() {
    return waitingSince;
  }

  @Override
  public long congestedNanos() {
    return congestion.delayNanos() - congestionBaselineNanos;
  }

  @Override
  public void abort() {
    aborted = true;
    context.cancel(new TimeoutException("the source has stalled"));
  }

  @Override
  public void close() {
    stalls.remove(this);
    context.cancel(null);
  }
}
