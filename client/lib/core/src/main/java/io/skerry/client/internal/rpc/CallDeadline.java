package io.skerry.client.internal.rpc;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A deadline clock that discounts one process pause. No wait within a call outlasts its deadline,
/// so a reading long after the deadline, following one before it, means that the process was
/// suspended.
public final class CallDeadline extends Deadline.Ticker {
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongSupplier nanoClock;
  private final long endNanos;
  private long lastReadNanos;
  private long pausedNanos;

  private CallDeadline(Duration timeout, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.lastReadNanos = nanoClock.getAsLong();
    this.endNanos = lastReadNanos + timeout.toNanos();
  }

  /// Returns a deadline for use by one thread. Do not compare it with other deadlines or pass it to
  /// gRPC.
  public static Deadline deadline(Duration timeout, LongSupplier nanoClock) {
    return Deadline.after(
        timeout.toNanos(), TimeUnit.NANOSECONDS, new CallDeadline(timeout, nanoClock));
  }

  @Override
  public long nanoTime() {
    long now = nanoClock.getAsLong();
    if (now - endNanos > LATE_NANOS && lastReadNanos - endNanos < 0) {
      pausedNanos = now - lastReadNanos;
    }
    lastReadNanos = now;
    return now - pausedNanos;
  }
}
