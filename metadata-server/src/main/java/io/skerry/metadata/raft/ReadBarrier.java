package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.skerry.metadata.raft.lease.ClockReading;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// Ensures that a read observes everything committed before it started. Under a leader lease the
/// local state suffices, because writes are acknowledged only after they are applied on the leader.
/// Otherwise a ReadIndex request is confirmed by a quorum.
final class ReadBarrier {
  private static final byte[] NO_CONTEXT = new byte[0];

  /// Disables JRaft's timeout, whose timer fires every millisecond. Callers have their own
  /// deadline.
  private static final long NO_TIMEOUT = -1;

  private final Node node;
  private final LeaderLeaseTracker lease;
  private final AtomicLong confirmedIndex = new AtomicLong();
  private final StalenessTracker staleness = new StalenessTracker(ClockReading::now);
  private final LongAdder leaseReads = new LongAdder();
  private final LongAdder leaseWaitReads = new LongAdder();
  private final LongAdder readIndexReads = new LongAdder();
  private final LongAdder staleReads = new LongAdder();

  ReadBarrier(Node node, LeaderLeaseTracker lease) {
    this.node = node;
    this.lease = lease;
  }

  /// The replica's state at the start of a read.
  ///
  /// @param term the term in which it accepts commands as leader, or 0
  /// @param otherVoters addresses of the other voters
  /// @param appliedIndex the store's applied index
  record ReplicaState(long term, List<String> otherVoters, long appliedIndex) {}

  /// Returns whether the local state can serve a linearizable read immediately.
  boolean tryPass(ReplicaState state) {
    boolean passed =
        holdsLease(state)
            && Math.max(state.appliedIndex(), confirmedIndex.get()) >= lease.publishedIndex();
    if (passed) {
      leaseReads.increment();
    }
    return passed;
  }

  /// Invokes the callback once the local state can serve a linearizable read, or with an error.
  void passAsync(ReplicaState state, Consumer<Status> callback) {
    boolean leased = holdsLease(state);
    (leased ? leaseWaitReads : readIndexReads).increment();
    ClockReading before = staleness.now();
    node.readIndex(
        leased ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe,
        NO_CONTEXT,
        new ReadIndexClosure(NO_TIMEOUT) {
          @Override
          public void run(Status status, long index, byte[] context) {
            if (status.isOk()) {
              // Entries without rows, such as membership changes, do not advance the store's index.
              confirmedIndex.accumulateAndGet(index, Math::max);
              staleness.confirm(before);
            }
            callback.accept(status);
          }
        });
  }

  /// Returns whether the local state is at most `maxStaleness` old. Refreshes the read index in the
  /// background before the bound is reached, so that continuous readers never wait.
  ///
  /// @param timeout time after which a refresh is considered lost
  boolean tryPass(ReplicaState state, Duration maxStaleness, Duration timeout) {
    boolean passed = staleness.isWithin(maxStaleness);
    if (passed) {
      staleReads.increment();
    }
    if (passed && staleness.tryStartRefresh(maxStaleness, timeout)) {
      passAsync(state, status -> {});
    }
    return passed;
  }

  ReadCounts counts() {
    return new ReadCounts(
        leaseReads.sum(), leaseWaitReads.sum(), readIndexReads.sum(), staleReads.sum());
  }

  private boolean holdsLease(ReplicaState state) {
    return state.term() != 0
        && lease.holdsLease(state.term(), state.otherVoters())
        && node.isLeader(false);
  }

  /// Returns whether this replica holds the leader lease and may grant delegations under it.
  boolean canDelegate(ReplicaState state) {
    return holdsLease(state) && lease.tryDelegate(state.term(), state.otherVoters());
  }
}
