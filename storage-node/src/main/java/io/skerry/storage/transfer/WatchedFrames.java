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
  private volatile long lostBefore;
  private volatile boolean cut;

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
    lostBefore = congestion.lostNanos();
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
  public long silentSinceNanos() {
    return waitingSince;
  }

  @Override
  public long congestedNanos() {
    return congestion.lostNanos() - lostBefore;
  }

  @Override
  public void cut() {
    cut = true;
    call.cancel(new TimeoutException("the source has stalled"));
  }

  boolean wasCut() {
    return cut;
  }
}
