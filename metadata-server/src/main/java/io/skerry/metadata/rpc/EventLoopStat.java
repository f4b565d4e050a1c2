package io.skerry.metadata.rpc;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Serves small batches of `Stat` calls directly on the connection's event loop, because a thread
/// handoff costs more than the calls (ADR 0014). The event loop also serves other connections,
/// including Raft's, so only a few rows are read, and only from memory. A call that needs more is
/// restarted on a virtual thread. One instance per stream, confined to its event loop.
public final class EventLoopStat {
  /// Maximum number of calls per batch. The byte and row limits also apply per batch.
  static final int MAX_CALLS = 16;

  static final int MAX_BYTES = 8 << 10;
  static final int MAX_ROWS = 512;

  /// Number of batches sent straight to the pool after a call had to leave the event loop, which
  /// costs more than starting on the pool.
  static final int BACKOFF_BATCHES = 64;

  /// For every three units of time spent on stats, the event loop reserves one for its other work.
  private static final int RESERVE_DIVISOR = 3;

  /// Reached after 30 ms of continuous stats, which is longer than a JVM garbage collection pause.
  private static final long MAX_RESERVED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final String STAT = NamespaceServiceGrpc.getStatMethod().getFullMethodName();
  private static final ScopedValue<EventLoopStat> CURRENT = ScopedValue.newInstance();
  private static final ThreadLocal<ReservedTime> RESERVED_TIME =
      ThreadLocal.withInitial(ReservedTime::new);

  private final LongSupplier nanoClock;
  private int rowsLeft;
  private int batchesToSkip;

  /// Time that an event loop has reserved for other work, across all its streams. Prevents a client
  /// that sends continuously from starving Raft.
  private static final class ReservedTime {
    private long nanos;
    private long sinceNanos;

    long remainingAt(long nowNanos) {
      return Math.max(0, nanos - Math.max(0, nowNanos - sinceNanos));
    }

    void add(long startNanos, long endNanos) {
      nanos = remainingAt(startNanos) + (endNanos - startNanos) / RESERVE_DIVISOR;
      sinceNanos = endNanos;
    }
  }

  public EventLoopStat(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Returns whether the batch should be attempted on the event loop.
  boolean accepts(CallBatch batch) {
    if (batchesToSkip > 0) {
      batchesToSkip--;
      return false;
    }
    // A stream's first batch may arrive on a virtual thread, where its calls would block serially.
    if (batch.getCallsCount() > MAX_CALLS || BlockingPolicy.mayBlock()) {
      return false;
    }
    long bytes = 0;
    for (Call call : batch.getCallsList()) {
      if (!call.getMethod().equals(STAT)) {
        return false;
      }
      bytes += call.getSerializedSize();
    }
    return bytes <= MAX_BYTES
        && RESERVED_TIME.get().remainingAt(nanoClock.getAsLong()) < MAX_RESERVED_NANOS;
  }

  /// Starts the calls of an accepted batch under the event loop's limits.
  public void run(Runnable calls) {
    rowsLeft = MAX_ROWS;
    long startNanos = nanoClock.getAsLong();
    ScopedValue.where(CURRENT, this).run(calls);
    RESERVED_TIME.get().add(startNanos, nanoClock.getAsLong());
  }

  /// Guards work that is too slow for the event loop. Must be called before the call has any side
  /// effect.
  ///
  /// @throws BlockingPolicy.RestartException if called on the event loop
  public static void requireOffEventLoop() {
    if (CURRENT.isBound()) {
      throw new BlockingPolicy.RestartException();
    }
  }

  /// Runs the completion of a call, which can no longer be restarted. On the event loop, hands it
  /// to a virtual thread.
  public static void runOffEventLoop(Runnable completion) {
    if (CURRENT.isBound()) {
      CURRENT.get().batchesToSkip = BACKOFF_BATCHES;
      Thread.ofVirtual().name("call-completion").start(completion);
    } else {
      completion.run();
    }
  }

  /// Returns the view, restricted to a few in-memory point reads if called on the event loop.
  public static View restrict(View view) {
    return CURRENT.isBound() ? new RestrictedView(view, CURRENT.get()) : view;
  }

  private BlockingPolicy.RestartException backOff() {
    batchesToSkip = BACKOFF_BATCHES;
    return new BlockingPolicy.RestartException();
  }

  private record RestrictedView(View view, EventLoopStat owner) implements View {
    @Override
    public long index() {
      return view.index();
    }

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      if (--owner.rowsLeft < 0) {
        throw owner.backOff();
      }
      return view.fromMemory(key).orElseThrow(owner::backOff);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      throw owner.backOff();
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
