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
import io.skerry.transport.security.ServerNames;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/// Streams a whole chunk from a source node, aborting if the source stalls.
final class SourceFrames implements Iterator<BulkMessage<ReadFrame>>, AutoCloseable {
  private static final long DEADLINE_SECONDS = 30;

  /// Rate used to compute the deadline. Very low, because all fetches of a site share one link and
  /// an aborted fetch starts over.
  private static final long SLOWEST_BYTES_PER_SECOND = 8 * 1024;

  private final Context.CancellableContext context;
  private final WatchedFrames frames;
  private final StalledStreamMonitor stalls;
  private final UnresponsiveSources unresponsive;
  private final String source;

  private SourceFrames(
      Context.CancellableContext context,
      WatchedFrames frames,
      StalledStreamMonitor stalls,
      UnresponsiveSources unresponsive,
      String source) {
    this.context = context;
    this.frames = frames;
    this.stalls = stalls;
    this.unresponsive = unresponsive;
    this.source = source;
    stalls.add(frames);
  }

  /// Starts the read. A connection failure surfaces when the first frame is requested.
  static SourceFrames open(
      ReplicationTask task,
      ReplicationTask.Source source,
      PeerChannels channels,
      StalledStreamMonitor stalls) {
    PeerChannels.Link link =
        channels.link(source.address(), ServerNames.ofNode(Role.STORAGE, source.name()));
    Context.CancellableContext context = Context.current().withCancellation();
    Context outer = context.attach();
    try {
      Iterator<BulkMessage<ReadFrame>> call =
          ClientCalls.blockingServerStreamingCall(
              link.channel(),
              BulkMethods.read(),
              CallOptions.DEFAULT.withDeadlineAfter(
                  DEADLINE_SECONDS + task.length() / SLOWEST_BYTES_PER_SECOND, TimeUnit.SECONDS),
              ReadRequest.newBuilder()
                  .setCapability(ChunkMessages.proof(source.capability()))
                  .build());
      return new SourceFrames(
          context,
          new WatchedFrames(call, context, link.congestion(), System::nanoTime),
          stalls,
          channels.unresponsive(),
          source.name());
    } finally {
      context.detach(outer);
    }
  }

  @Override
  public boolean hasNext() {
    try {
      boolean more = frames.hasNext();
      if (!more) {
        unresponsive.markResponsive(source);
      }
      return more;
    } catch (StatusRuntimeException e) {
      if (!frames.wasAborted()) {
        throw e;
      }
      unresponsive.markUnresponsive(source);
      throw new ChunkRefusedException(ErrorCode.UNAVAILABLE, "the source has stalled", e);
    }
  }

  @Override
  public BulkMessage<ReadFrame> next() {
    return frames.next();
  }

  @Override
  public void close() {
    stalls.remove(frames);
    context.cancel(null);
  }
}
