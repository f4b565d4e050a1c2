package io.skerry.metadata.raft;

import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.coordination.delegation.InFlightBatch;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.store.StoreView;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The next batch while commands join it. Used by the thread of the commit loop, which closes it.
final class PendingBatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PendingBatch.class);
  private static final long EXECUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Rows of 250 bytes, generously, make an entry of 4 MiB.
  private static final int MAX_ROWS = 16_384;

  /// Contents of files in one entry: what a majority writes in a few milliseconds, so that nobody's
  /// change waits long behind them.
  private static final int MAX_INLINE_BYTES = 1 << 20;

  private final long term;
  private final StoreView view;
  private final Batch batch;
  private final InFlightBatch flight;
  private final List<Executed> executed = new ArrayList<>();
  private int requests;
  private long waitingNanos;
  private long executionNanos;

  record Executed(PendingCommand waiting, Outcome outcome) {}

  /// @param term in which its commands were taken, and in which alone it may be committed
  /// @param view what the batch reads; closed with this
  PendingBatch(long term, StoreView view, Batch batch, InFlightBatch flight) {
    this.term = term;
    this.view = view;
    this.batch = batch;
    this.flight = flight;
  }

  long term() {
    return term;
  }

  Batch batch() {
    return batch;
  }

  InFlightBatch flight() {
    return flight;
  }

  /// Commands with their outcomes, in their order.
  List<Executed> executed() {
    return executed;
  }

  /// Commands of clients among them.
  int requests() {
    return requests;
  }

  /// How long its first command had waited.
  long waitingNanos() {
    return waitingNanos;
  }

  long executionNanos() {
    return executionNanos;
  }

  /// Whether nothing more may join.
  boolean full() {
    return batch.rows() >= MAX_ROWS || batch.inlineBytes() >= MAX_INLINE_BYTES;
  }

  /// Whether executing has taken so long that what is done should not wait for more.
  boolean late() {
    return executionNanos > EXECUTION_NANOS;
  }

  /// Executes what waits, until the batch is full or some milliseconds are over.
  ///
  /// @param blocked takes what the flight does not admit now; it says what to wait for
  void execute(Queue<PendingCommand> queue, Consumer<PendingCommand> blocked) {
    long started = System.nanoTime();
    long taken = 0;
    while (!full() && taken <= EXECUTION_NANOS) {
      PendingCommand next = queue.poll();
      if (next == null) {
        break;
      }
      if (executed.isEmpty()) {
        waitingNanos = System.nanoTime() - next.queuedNanos();
      }
      execute(next, blocked);
      taken = System.nanoTime() - started;
    }
    executionNanos += taken;
  }

  private void execute(PendingCommand next, Consumer<PendingCommand> blocked) {
    try {
      flight.next(next.submission().foreseen());
      Optional<Outcome> outcome = batch.tryExecute(next.submission());
      if (outcome.isPresent()) {
        executed.add(new Executed(next, outcome.get()));
        requests += next.submission().request().isPresent() ? 1 : 0;
      } else {
        blocked.accept(next);
      }
    } catch (RuntimeException e) {
      LOG.error("{} failed", next.submission(), e);
      next.refuse(ErrorCode.INTERNAL, "the command could not be executed");
    }
  }

  /// The files whose locks it changes.
  Set<LockWaiters.File> locked() {
    Set<LockWaiters.File> files = new LinkedHashSet<>();
    for (RowKey<?> key : batch.changedKeys(Table.LOCK)) {
      ByteBuffer bytes = ByteBuffer.wrap(key.bytes());
      files.add(new LockWaiters.File(bytes.getInt(), new InodeId(bytes.getLong())));
    }
    return files;
  }

  @Override
  public void close() {
    view.close();
  }
}
