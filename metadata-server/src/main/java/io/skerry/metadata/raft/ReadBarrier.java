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
  private static final long OWN_DEADLINE = -1;

  private final Node node;
  private final LeaderLeaseTracker lease;
  private final AtomicLong reached = new AtomicLong();
  private final StalenessTracker freshness = new StalenessTracker(ClockReading::now);
  private final LongAdder atOnce = new LongAdder();
  private final LongAdder waited = new LongAdder();
  private final LongAdder asked = new LongAdder();
  private final LongAdder recent = new LongAdder();

  ReadBarrier(Node node, LeaderLeaseTracker lease) {
    this.node = node;
    this.lease = lease;
  }

  /// The replica's state at the start of a read.
  ///
  /// @param term the term in which it accepts commands as leader, or 0
  /// @param otherVoters addresses of the other voters
  /// @param appliedIndex the store's applied index
  record Standing(long term, List<String> others, long appliedIndex) {}

  /// Returns whether the local state can serve a linearizable read immediately.
  boolean passed(Standing standing) {
    boolean passed =
        leased(standing) && Math.max(standing.appliedIndex(), reached.get()) >= lease.published();
    if (passed) {
      atOnce.increment();
    }
    return passed;
  }

  /// Invokes the callback once the local state can serve a linearizable read, or with an error.
  void pass(Standing standing, Consumer<Status> then) {
    boolean leased = leased(standing);
    (leased ? waited : asked).increment();
    ClockReading before = freshness.asking();
    node.readIndex(
        leased ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe,
        NO_CONTEXT,
        new ReadIndexClosure(OWN_DEADLINE) {
          @Override
          public void run(Status status, long index, byte[] context) {
            if (status.isOk()) {
              // Entries without rows, such as membership changes, do not advance the store's index.
              reached.accumulateAndGet(index, Math::max);
              freshness.confirmed(before);
            }
            then.accept(status);
          }
        });
  }

  /// Returns whether the local state is at most `maxStaleness` old. Refreshes the read index in the
  /// background before the bound is reached, so that continuous readers never wait.
  ///
  /// @param timeout time after which a refresh is considered lost
  boolean passed(Standing standing, Duration age, Duration timeout) {
    boolean passed = freshness.within(age);
    if (passed) {
      recent.increment();
    }
    if (passed && freshness.due(age, timeout)) {
      pass(standing, status -> {});
    }
    return passed;
  }

  ReadCounts counts() {
    return new ReadCounts(atOnce.sum(), waited.sum(), asked.sum(), recent.sum());
  }

  private boolean leased(Standing standing) {
    return standing.term() != 0
        && lease.holds(standing.term(), standing.others())
        && node.isLeader(false);
  }

  /// Returns whether this replica holds the leader lease and may grant delegations under it.
  boolean vouches(Standing standing) {
    return leased(standing) && lease.vouches(standing.term(), standing.others());
  }
}
