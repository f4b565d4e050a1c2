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

/// Answers a few stats of one stream on its connection's own thread: to wake another one and be
/// woken by it takes longer than they do (ADR 0111). That thread serves other connections, Raft's
/// among them, so it reads few rows, and only from memory; a call that needs more begins again
/// elsewhere. Used by that thread alone.
final class Glance {
  /// Of a message.
  static final int CALLS_MAX = 16;

  static final int BYTES_MAX = 8 << 10;
  static final int ROWS_MAX = 512;

  /// Messages that go to the pool at once after a call has had to begin again, which costs more.
  static final int REST = 64;

  private static final String STAT = NamespaceServiceGrpc.getStatMethod().getFullMethodName();
  private static final ScopedValue<Glance> CURRENT = ScopedValue.newInstance();

  private int rowsLeft;
  private int resting;

  /// Whether a message is worth a try.
  boolean takes(CallBatch batch) {
    if (resting > 0) {
      resting--;
      return false;
    }
    if (batch.getCallsCount() > CALLS_MAX) {
      return false;
    }
    long bytes = 0;
    for (Call call : batch.getCallsList()) {
      if (!call.getMethod().equals(STAT)) {
        return false;
      }
      bytes += call.getSerializedSize();
    }
    return bytes <= BYTES_MAX;
  }

  /// Begins the calls of such a message.
  void run(Runnable calls) {
    rowsLeft = ROWS_MAX;
    ScopedValue.where(CURRENT, this).run(calls);
  }

  /// Before work that takes more than a glance.
  ///
  /// @throws MayWait.Elsewhere on a connection's thread; nothing may have been done so far
  static void notHere() {
    if (CURRENT.isBound()) {
      throw new MayWait.Elsewhere();
    }
  }

  /// The view as this thread may read it.
  static View of(View view) {
    return CURRENT.isBound() ? new Limited(view, CURRENT.get()) : view;
  }

  private MayWait.Elsewhere missed() {
    resting = REST;
    return new MayWait.Elsewhere();
  }

  private record Limited(View view, Glance glance) implements View {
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
