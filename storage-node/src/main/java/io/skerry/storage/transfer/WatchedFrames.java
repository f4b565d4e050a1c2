package io.skerry.storage.transfer;

import io.grpc.Context;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.net.Congestion;
import java.util.Iterator;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/// Monitors a source's frames for stalls. Counts only the time spent waiting for the source, not
/// for the local disk.
final class WatchedFrames implements Iterator<BulkMessage<ReadFrame>>, StalledStreamMonitor.Stream {
  private final Iterator<BulkMessage<ReadFrame>> frames;
  private final Context.CancellableContext call;
  private final LongSupplier nanoClock;
  private final Congestion congestion;
  private volatile long waitingSince = NOT_WAITING;
  private volatile long congestionBaselineNanos;
  private volatile boolean aborted;

  WatchedFrames(
      Iterator<BulkMessage<ReadFrame>> frames,
      Context.CancellableContext call,
      Congestion congestion,
      LongSupplier nanoClock) {
    this.congestion = congestion;
    this.frames = frames;
    this.call = call;
    this.nanoClock = nanoClock;
  }

  @Override
  public boolean hasNext() {
    waitingSince = nanoClock.getAsLong();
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
    call.cancel(new TimeoutException("the source has stalled"));
  }

  boolean wasAborted() {
    return aborted;
  }
}
