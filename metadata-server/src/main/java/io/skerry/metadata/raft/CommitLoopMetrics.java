package io.skerry.metadata.raft;

import java.util.concurrent.atomic.LongAdder;

/// Cumulative counters of a commit loop. Rates and means follow from the difference between two
/// readings. Thread-safe.
public final class CommitLoopMetrics {
  private final LongAdder batches = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder waitingNanos = new LongAdder();
  private final LongAdder executionNanos = new LongAdder();
  private final LongAdder replicationNanos = new LongAdder();

  /// Measurements of one committed batch.
  ///
  /// @param waitingNanos time that the first command spent in the queue
  /// @param executionNanos execution time, which may overlap the replication of the previous batch
  /// @param replicationNanos time from proposal to local apply
  record Batch(
      int commands, int bytes, long waitingNanos, long executionNanos, long replicationNanos) {}

  void recordBatch(Batch batch) {
    batches.increment();
    commands.add(batch.commands());
    bytes.add(batch.bytes());
    waitingNanos.add(batch.waitingNanos());
    executionNanos.add(batch.executionNanos());
    replicationNanos.add(batch.replicationNanos());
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

  public long replicationNanos() {
    return replicationNanos.sum();
  }
}
