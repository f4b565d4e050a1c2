package io.skerry.metadata.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.metadata.raft.lease.StaggeredElectionTimeout;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles leader changes on one replica: transfers leadership and lets requests wait for an
/// imminent new leader (ADR 0003).
public final class LeadershipTransfer {
  /// A target for [#transferTo] that selects the voter with the most up-to-date log.
  public static final String MOST_UP_TO_DATE = PeerId.ANY_PEER.toString();

  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  /// Well below the clients' per-attempt timeout.
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /// Polling is needed because JRaft emits no event when a leader becomes responsive again.
  private static final long POLL_MILLIS = 5;

  private final GroupSettings settings;
  private final Node node;
  private final ReplicaEvents events;
  private final CommitLoop loop;
  private final LeaderLeaseTracker lease;
  private final Duration electionTimeout;
  private final SingleVoterGuard singleVoterGuard;
  private volatile CompletableFuture<Void> scheduledTransfer =
      CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

  LeadershipTransfer(
      GroupSettings settings,
      Node node,
      ReplicaEvents events,
      CommitLoop loop,
      LeaderLeaseTracker lease) {
    this.settings = settings;
    this.node = node;
    this.events = events;
    this.loop = loop;
    this.lease = lease;
    this.electionTimeout = Duration.ofMillis(settings.electionTimeoutMillis());
    this.singleVoterGuard = new SingleVoterGuard(settings, node);
  }

  /// Transfers leadership to another voter. This replica first keeps serving until its delegation
  /// leases have expired, so that the new leader need not wait for them. It remains leader if the
  /// target does not take over in time.
  ///
  /// @return a future that completes when the transfer has been initiated or abandoned
  public CompletableFuture<Void> transferTo(String address) {
    long term = loop.term();
    Duration left = lease.suspendDelegations(DelegationTable.LEASE);
    CompletableFuture<Void> initiated =
        after(left.toMillis()).thenRun(() -> transfer(address, term));
    scheduledTransfer = initiated;
    return initiated;
  }

  /// Returns whether a transfer is scheduled, in which case no other change should be started.
  public boolean isTransferScheduled() {
    return !scheduledTransfer.isDone();
  }

  private void transfer(String address, long term) {
    if (loop.term() != term) {
      return;
    }
    Status status = node.transferLeadershipTo(NodeTuning.peer(address));
    if (!status.isOk()) {
      LOG.warn("group {}: cannot transfer leadership to {}: {}", settings.group(), address, status);
    }
  }

  /// Returns whether a new leader is expected shortly. True only for a limited time, because a
  /// partitioned server must redirect clients promptly.
  public boolean isLeaderChangePending() {
    if (loop.open()) {
      return false;
    }
    Duration sinceContact = lease.timeSinceLeaderContact();
    PeerId leader = node.getLeaderId();
    boolean hasLiveLeader =
        leader != null
            && !leader.isEmpty()
            && !leader.getEndpoint().toString().equals(settings.self())
            && sinceContact.compareTo(electionTimeout.dividedBy(2)) < 0;
    // A leader that lost its quorum is the last to learn of its successor.
    boolean wasLeader = events.leader().equals(settings.self());
    return !hasLiveLeader
        && sinceContact.compareTo(
                wasLeader ? electionTimeout.dividedBy(2) : electionTimeout.multipliedBy(2))
            < 0;
  }

  /// Waits up to one second while a leader change is pending.
  public void awaitLeader() {
    settled().copy().completeOnTimeout(null, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private synchronized CompletableFuture<Void> settled() {
    if (settled.isDone()) {
      settled = new CompletableFuture<>();
      poll(settled);
    }
    return settled;
  }

  private void poll(CompletableFuture<Void> waiting) {
    if (isLeaderChangePending()) {
      var _ = after(POLL_MILLIS).thenRun(() -> poll(waiting));
    } else {
      waiting.complete(null);
    }
  }

  private CompletableFuture<Void> after(long millis) {
    return millis == 0
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> {},
            CompletableFuture.delayedExecutor(millis + 1, TimeUnit.MILLISECONDS, events.replies()));
  }

  StaggeredElectionTimeout staggeredTimeout() {
    return new StaggeredElectionTimeout(
        electionTimeout,
        StaggeredElectionTimeout.rank(
            settings.group(), events.members(), events.leader(), settings.self()));
  }

  SingleVoterGuard singleVoterGuard() {
    return singleVoterGuard;
  }

  Duration timeSinceLeaderContact() {
    return lease.timeSinceLeaderContact();
  }
}
