package io.skerry.metadata.rpc;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.raft.View;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Answers a few stats of one stream on its connection's own thread: to wake another one and be
/// woken by it takes longer than they do (ADR 0111). That thread serves other connections, Raft's
/// among them, so it reads few rows, and only from memory; a call that needs more begins again
/// elsewhere. Used by that thread alone.
public final class EventLoopStat {
  /// Of a message.
  static final int MAX_CALLS = 16;

  static final int MAX_BYTES = 8 << 10;
  static final int MAX_ROWS = 512;

  /// Messages that go to the pool at once after a call has had to move, which costs more.
  static final int REST = 64;

  /// For so much time in glances a thread owes a third as much to its other work.
  private static final int TIME_PER_OWED = 3;

  /// Reached after 30 ms without a break; a pause of the collector is shorter.
  private static final long MAX_OWED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final String STAT = NamespaceServiceGrpc.getStatMethod().getFullMethodName();
  private static final ScopedValue<EventLoopStat> CURRENT = ScopedValue.newInstance();
  private static final ThreadLocal<Owed> OWED = ThreadLocal.withInitial(Owed::new);

  private final LongSupplier nanoClock;
  private int rowsLeft;
  private int resting;

  /// What one thread owes, for all its streams: who sends without end must not keep it from Raft.
  private static final class Owed {
    private long nanos;
    private long sinceNanos;

    long at(long nowNanos) {
      return Math.max(0, nanos - Math.max(0, nowNanos - sinceNanos));
    }

    void add(long beganNanos, long endedNanos) {
      nanos = at(beganNanos) + (endedNanos - beganNanos) / TIME_PER_OWED;
      sinceNanos = endedNanos;
    }
  }

  public EventLoopStat(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Whether a message is worth a try.
  boolean takes(CallBatch batch) {
    if (resting > 0) {
      resting--;
      return false;
    }
    // A stream's first message may come on a virtual thread, where each call would wait in turn.
    if (batch.getCallsCount() > MAX_CALLS || BlockingPolicy.allowed()) {
      return false;
    }
    long bytes = 0;
    for (Call call : batch.getCallsList()) {
      if (!call.getMethod().equals(STAT)) {
        return false;
      }
      bytes += call.getSerializedSize();
    }
    return bytes <= MAX_BYTES && OWED.get().at(nanoClock.getAsLong()) < MAX_OWED_NANOS;
  }

  /// Begins the calls of such a message.
  public void run(Runnable calls) {
    rowsLeft = MAX_ROWS;
    long began = nanoClock.getAsLong();
    ScopedValue.where(CURRENT, this).run(calls);
    OWED.get().add(began, nanoClock.getAsLong());
  }

  /// Before work that takes more than a glance.
  ///
  /// @throws BlockingPolicy.Elsewhere on a connection's thread; nothing may have been done so far
  public static void notHere() {
    if (CURRENT.isBound()) {
      throw new BlockingPolicy.Elsewhere();
    }
  }

  /// The same for the end of a call, which cannot begin again: it goes on elsewhere.
  public static void aside(Runnable end) {
    if (CURRENT.isBound()) {
      CURRENT.get().resting = REST;
      Thread.ofVirtual().name("aside").start(end);
    } else {
      end.run();
    }
  }

  /// The view as this thread may read it.
  static View of(View view) {
    return CURRENT.isBound() ? new Limited(view, CURRENT.get()) : view;
  }

  private BlockingPolicy.Elsewhere missed() {
    resting = REST;
    return new BlockingPolicy.Elsewhere();
  }

  private record Limited(View view, EventLoopStat glance) implements View {
    @Override
    public long index() {
      return view.index();
    }

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      if (--glance.rowsLeft < 0) {
        throw glance.missed();
      }
      return view.fromMemory(key).orElseThrow(glance::missed);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      throw glance.missed();
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
