package io.skerry.metadata.raft;

import io.skerry.transport.metrics.LatencyHistogram;
import java.util.concurrent.atomic.LongAdder;

/// Cumulative counters of a commit loop. Rates and means follow from the difference between two
/// readings. Thread-safe.
public final class CommitLoopMetrics {
  private final LongAdder batches = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder waitingNanos = new LongAdder();
  private final LongAdder executionNanos = new LongAdder();
  private final LatencyHistogram replication = new LatencyHistogram();

  /// Records a committed batch, whose execution may overlap the replication of the previous one.
  ///
  /// @param replicatedInNanos time from proposal to local apply
  void recordBatch(PendingBatch batch, int entryBytes, long replicatedInNanos) {
    batches.increment();
    commands.add(batch.executed().size());
    bytes.add(entryBytes);
    waitingNanos.add(batch.waitingNanos());
    executionNanos.add(batch.executionNanos());
    replication.record(replicatedInNanos);
  }

  public long batches() {
    return batches.sum();
  }

  public long commands() {
    return commands.sum();
  }

  public long bytes() {
    return bytes.sum();
  }

  /// Returns the total queue time of the first command of each batch.
  public long waitingNanos() {
    return waitingNanos.sum();
  }

  public long executionNanos() {
    return executionNanos.sum();
  }

  /// Returns the times from proposal to local apply.
  public LatencyHistogram replication() {
    return replication;
  }
}
