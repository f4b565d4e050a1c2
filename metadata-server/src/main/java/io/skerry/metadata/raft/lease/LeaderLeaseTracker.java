package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The leader lease state of one replica: the acknowledgements that support its lease as leader,
/// and the last leader contact that restricts its votes as follower. The transport records each
/// message before sending it or passing it to Raft, so a lease ends before this server's own vote
/// can violate it. Thread-safe.
public final class LeaderLeaseTracker {
  private final LeaseRules rules;
  private final Supplier<ClockReading> clock;
  private final ClockReading started;
  private final Map<String, ClockReading> acknowledged = new HashMap<>();
  private ClockReading lastLeaderContact;

  /// The last time that any leader, including this replica, was known to be active.
  private ClockReading lastLeaderActivity;

  /// Upper bound on the last time that any leader granted or renewed a delegation lease.
  private ClockReading lastDelegationRenewal;

  /// No delegation lease is granted or renewed before this time.
  private ClockReading delegationsSuspendedUntil;

  /// The latest term in which this replica has led, followed or voted.
  private long term;

  /// The latest term in which this replica was elected.
  private long electedTerm;

  /// The latest term in which this replica sent TimeoutNow to transfer leadership.
  private long transferSentTerm;

  /// The latest term in which this replica received TimeoutNow.
  private long transferReceivedTerm;

  /// The time since the last delegation renewal, as reported in that TimeoutNow request.
  private Duration sinceRenewalAtTransfer = Duration.ZERO;

  /// The highest commit index that this replica may have disclosed to a peer.
  private long publishedIndex;

  /// Creates a tracker for a restarted replica. It may have acknowledged a leader just before the
  /// restart, so it does not vote for one election timeout.
  public LeaderLeaseTracker(LeaseRules rules, Supplier<ClockReading> clock) {
    this(rules, clock, clock.get());
  }

  private LeaderLeaseTracker(
      LeaseRules rules, Supplier<ClockReading> clock, ClockReading startTime) {
    this.rules = rules;
    this.clock = clock;
    this.started = startTime;
    this.lastLeaderContact = startTime;
    this.lastLeaderActivity = startTime;
    this.lastDelegationRenewal = clock.get();
    this.delegationsSuspendedUntil = startTime;
  }

  /// Creates a tracker for a replica that has never voted or followed a leader. No lease can depend
  /// on it, so a new group may hold an election immediately.
  public static LeaderLeaseTracker forNewReplica(LeaseRules rules, Supplier<ClockReading> clock) {
    return new LeaderLeaseTracker(rules, clock, clock.get().minusNanos(rules.electionNanos()));
  }

  /// Called on the leader before it sends log entries or a heartbeat.
  ///
  /// @param committed the commit index in the message
  /// @return the send time, to pass to [#onAcknowledged]
  public synchronized ClockReading beforeSend(long inTerm, long committed) {
    advanceTerm(inTerm);
    publish(committed);
    return clock.get();
  }

  /// Called on the leader when a peer accepts the message sent at `sent`.
  public synchronized void onAcknowledged(String peer, long inTerm, ClockReading sent) {
    if (inTerm == term) {
      acknowledged.merge(peer, sent, (one, other) -> one.since(other) > 0 ? one : other);
      lastLeaderActivity = sent.isAfter(lastLeaderActivity) ? sent : lastLeaderActivity;
    }
  }

  /// Returns whether the peer has acknowledged any message in the current term.
  public synchronized boolean hasAcknowledged(String peer) {
    return acknowledged.containsKey(peer);
  }

  /// Called on the leader before it discloses a commit index to another replica.
  public synchronized void publish(long committed) {
    publishedIndex = Math.max(publishedIndex, committed);
  }

  /// Stops granting and renewing delegation leases for long enough to transfer leadership.
  ///
  /// @param delegationLease the duration of a delegation lease
  /// @return the time until the last existing lease expires
  public synchronized Duration suspendDelegations(Duration delegationLease) {
    ClockReading now = clock.get();
    long left = Math.max(0, delegationLease.toNanos() - now.since(lastDelegationRenewal));
    delegationsSuspendedUntil = now.minusNanos(-left - rules.electionNanos());
    return Duration.ofNanos(left);
  }

  /// Called on the leader before it sends TimeoutNow. The target may then win without waiting, so
  /// the leader lease is disabled for the rest of the term.
  ///
  /// @return the time since the last delegation renewal
  public synchronized Duration beforeTransfer(long inTerm) {
    transferSentTerm = Math.max(transferSentTerm, inTerm);
    return inTerm == electedTerm
        ? Duration.ofNanos(clock.get().since(lastDelegationRenewal))
        : Duration.ZERO;
  }

  /// Called on a follower when it receives a message from a leader.
  public synchronized void onLeaderMessage(long inTerm) {
    advanceTerm(inTerm);
    if (inTerm == term) {
      lastLeaderContact = clock.get();
      lastLeaderActivity = lastLeaderContact;
    }
  }

  /// Called on a follower when the leader of the term transfers leadership to it.
  ///
  /// @param sinceLastRenewal the result of [#beforeTransfer] on the leader
  public synchronized void onTimeoutNow(long inTerm, Duration sinceLastRenewal) {
    if (inTerm >= transferReceivedTerm) {
      transferReceivedTerm = inTerm;
      sinceRenewalAtTransfer = sinceLastRenewal;
    }
  }

  /// Called when the Raft node has started. Resets the time since the last leader contact.
  public synchronized void onNodeStarted() {
    lastLeaderActivity = clock.get();
  }

  /// Returns the time since the last message from a leader or, on a leader, the last acknowledged
  /// one.
  public synchronized Duration timeSinceLeaderContact() {
    return Duration.ofNanos(clock.get().since(lastLeaderActivity));
  }

  /// Returns whether a campaign for this term results from a leadership transfer.
  public synchronized boolean isTransferElection(long forTerm) {
    return transferReceivedTerm > 0 && forTerm == transferReceivedTerm + 1;
  }

  /// Returns whether this replica may request votes. It may not shortly after a restart, because it
  /// does not know which leader it last acknowledged. Nor may it if a leader has made contact since
  /// the pre-vote, because voting for itself would violate that leader's lease.
  public synchronized boolean mayRequestVotes(VoteRequest request) {
    ClockReading now = clock.get();
    boolean leaderMayHoldLease =
        !request.preVote()
            && !request.leadershipTransfer()
            && !rules.mayVote(lastLeaderContact, now);
    if (leaderMayHoldLease || !rules.mayVote(started, now)) {
      return false;
    }
    if (!request.preVote()) {
      advanceTerm(request.term());
    }
    return true;
  }

  /// Returns whether this replica may process a vote request. Admitting a request other than a
  /// pre-vote ends this replica's own lease.
  public synchronized boolean mayVote(VoteRequest request) {
    ClockReading now = clock.get();
    boolean transfer = request.leadershipTransfer();
    if (!rules.mayVote(started, now) || (!transfer && !rules.mayVote(lastLeaderContact, now))) {
      return false;
    }
    if (!request.preVote()) {
      advanceTerm(request.term());
    }
    return true;
  }

  /// Returns whether this replica, as leader of the term, may serve reads without a quorum round.
  public synchronized boolean holdsLease(long inTerm, Collection<String> otherVoters) {
    if (inTerm < term || transferSentTerm >= inTerm) {
      return false;
    }
    if (otherVoters.isEmpty()) {
      return true; // a single voter needs no acknowledgements
    }
    if (inTerm != term) {
      return false;
    }
    List<ClockReading> responses =
        otherVoters.stream().filter(acknowledged::containsKey).map(acknowledged::get).toList();
    return rules.isLeaseValid(otherVoters.size() + 1, responses, clock.get());
  }

  /// Returns whether this leader may grant or renew a delegation lease now, and records it if so.
  /// The leader then withholds its vote like the followers that support its lease, because its own
  /// vote could otherwise end the lease immediately.
  public synchronized boolean tryDelegate(long inTerm, Collection<String> otherVoters) {
    if (!holdsLease(inTerm, otherVoters) || delegationsSuspendedUntil.isAfter(clock.get())) {
      return false;
    }
    lastDelegationRenewal = clock.get();
    ClockReading oldest = lastDelegationRenewal.minusNanos(rules.leaseNanos());
    lastLeaderContact = oldest.isAfter(lastLeaderContact) ? oldest : lastLeaderContact;
    return true;
  }

  /// Called on winning an election. Returns a lower bound on the time since an earlier leader
  /// renewed a delegation lease. The bound holds because the electing quorum intersects the quorum
  /// of the previous leader lease (ADR 0003). After a transfer, the previous leader supplies it
  /// (ADR 0003).
  public synchronized Duration onElected(long inTerm, Collection<String> otherVoters) {
    if (inTerm > electedTerm) { // false when resuming after a failed transfer
      long waited = otherVoters.isEmpty() ? 0 : rules.gapNanos();
      electedTerm = inTerm;
      lastDelegationRenewal =
          clock
              .get()
              .minusNanos(isTransferElection(inTerm) ? sinceRenewalAtTransfer.toNanos() : waited);
    }
    return Duration.ofNanos(clock.get().since(lastDelegationRenewal));
  }

  /// Returns the highest disclosed commit index. A read below it could be older than one that
  /// another replica has already served.
  public synchronized long publishedIndex() {
    return publishedIndex;
  }

  /// Like [#publishedIndex], but returns 0 once a later term has begun, whose log may differ.
  public synchronized long publishedIndexIn(long inTerm) {
    return inTerm == term ? publishedIndex : 0;
  }

  private void advanceTerm(long newTerm) {
    if (newTerm > term) {
      term = newTerm;
      acknowledged.clear();
    }
  }
}
