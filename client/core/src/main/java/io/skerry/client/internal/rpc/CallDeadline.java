package io.skerry.client.internal.rpc;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time of one call. Who looks at it long after its end, and last did so before, has stood
/// still with his process, since no wait of a call outlasts it. That is taken out, once.
public final class CallDeadline extends Deadline.Ticker {
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier nanoClock;
  private final long endNanos;
  private long lookedNanos;
  private long pausedNanos;

  private CallDeadline(Duration timeout, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.lookedNanos = nanoClock.getAsLong();
    this.endNanos = lookedNanos + timeout.toNanos();
  }

  /// For one thread; not to be compared with other deadlines, or given to gRPC.
  public static Deadline deadline(Duration timeout, LongSupplier nanoClock) {
    return Deadline.after(
        timeout.toNanos(), TimeUnit.NANOSECONDS, new CallDeadline(timeout, nanoClock));
  }

  @Override
  public long nanoTime() {
    long now = nanoClock.getAsLong();
    if (now - endNanos > LATE_NANOS && lookedNanos - endNanos < 0) {
      pausedNanos = now - lookedNanos;
    }
    lookedNanos = now;
    return now - pausedNanos;
  }
}
