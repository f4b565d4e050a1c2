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

/// The way from one leader of a group to the next, as one replica sees it (ADR 0085).
public final class LeadershipTransfer {
  /// For [#handOver]: the voter that has most of the log.
  public static final String FURTHEST = PeerId.ANY_PEER.toString();

  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  /// Well within what callers give one attempt.
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /// A leader that is heard again is no event of Raft's.
  private static final long LOOK_MILLIS = 5;

  private final GroupSettings settings;
  private final Node node;
  private final ReplicaEvents events;
  private final CommitLoop loop;
  private final LeaderLeaseTracker lease;
  private final Duration election;
  private final SingleVoterGuard loneVote;
  private volatile CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);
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
    this.election = Duration.ofMillis(settings.electionTimeoutMillis());
    this.loneVote = new SingleVoterGuard(settings, node);
  }

  /// Asks another voter to lead in place of this replica, which goes on if that one does not take
  /// over in time. First it lets its delegations run out and serves as ever, so that the other one
  /// need not wait for them.
  ///
  /// @return completes when the other one is being asked, or will not be
  public CompletableFuture<Void> handOver(String address) {
    long term = loop.term();
    Duration left = lease.resign(DelegationTable.LEASE);
    CompletableFuture<Void> asked = after(left.toMillis()).thenRun(() -> transfer(address, term));
    handedOver = asked;
    return asked;
  }

  /// Whether another voter is about to be asked, so that nothing else should be begun.
  public boolean handingOver() {
    return !handedOver.isDone();
  }

  private void transfer(String address, long term) {
    if (loop.term() != term) {
      return;
    }
    Status status = node.transferLeadershipTo(NodeTuning.peer(address));
    if (!status.isOk()) {
      LOG.warn("group {}: {} cannot take over: {}", settings.group(), address, status);
    }
  }

  /// Whether a new leader is about to be known here. Not for long: a server that is cut off must
  /// send callers on at once.
  public boolean pending() {
    if (loop.open()) {
      return false;
    }
    Duration silence = lease.silence();
    PeerId leader = node.getLeaderId();
    boolean followed =
        leader != null
            && !leader.isEmpty()
            && !leader.getEndpoint().toString().equals(settings.self())
            && silence.compareTo(election.dividedBy(2)) < 0;
    // Who has led and lost its majority is the last to hear of the next leader.
    boolean led = events.leader().equals(settings.self());
    return !followed
        && silence.compareTo(led ? election.dividedBy(2) : election.multipliedBy(2)) < 0;
  }

  /// Waits while that is so, for a second at most.
  public void await() {
    settled().copy().completeOnTimeout(null, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private synchronized CompletableFuture<Void> settled() {
    if (settled.isDone()) {
      settled = new CompletableFuture<>();
      look(settled);
    }
    return settled;
  }

  private void look(CompletableFuture<Void> waiting) {
    if (pending()) {
      var _ = after(LOOK_MILLIS).thenRun(() -> look(waiting));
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

  StaggeredElectionTimeout turns() {
    return new StaggeredElectionTimeout(
        election,
        StaggeredElectionTimeout.rank(
            settings.group(), events.members(), events.leader(), settings.self()));
  }

  SingleVoterGuard loneVote() {
    return loneVote;
  }

  Duration silence() {
    return lease.silence();
  }
}
