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
  private ClockReading heard;

  /// The last time that any leader, including this replica, was known to be active.
  private ClockReading led;

  /// Upper bound on the last time that any leader granted or renewed a delegation lease.
  private ClockReading vouched;

  /// No delegation lease is granted or renewed before this time.
  private ClockReading resigned;

  /// The latest term in which this replica has led, followed or voted.
  private long term;

  /// The latest term in which this replica was elected.
  private long elected;

  /// The latest term in which this replica sent TimeoutNow to transfer leadership.
  private long handedOver;

  /// The latest term in which this replica received TimeoutNow.
  private long invited;

  /// The time since the last delegation renewal, as reported in that TimeoutNow request.
  private Duration unvouchedWhenInvited = Duration.ZERO;

  /// The highest commit index that this replica may have disclosed to a peer.
  private long published;

  /// Creates a tracker for a restarted replica. It may have acknowledged a leader just before the
  /// restart, so it does not vote for one election timeout.
  public LeaderLeaseTracker(LeaseRules rules, Supplier<ClockReading> clock) {
    this(rules, clock, clock.get());
  }

  private LeaderLeaseTracker(LeaseRules rules, Supplier<ClockReading> clock, ClockReading bound) {
    this.rules = rules;
    this.clock = clock;
    this.started = bound;
    this.heard = bound;
    this.led = bound;
    this.vouched = clock.get();
    this.resigned = bound;
  }

  /// Creates a tracker for a replica that has never voted or followed a leader. No lease can depend
  /// on it, so a new group may hold an election immediately.
  public static LeaderLeaseTracker unbound(LeaseRules rules, Supplier<ClockReading> clock) {
    return new LeaderLeaseTracker(rules, clock, clock.get().before(rules.electionNanos()));
  }

  /// Called on the leader before it sends log entries or a heartbeat.
  ///
  /// @param committed the commit index in the message
  /// @return the send time, to pass to [#onAcknowledged]
  public synchronized ClockReading sending(long inTerm, long committed) {
    enter(inTerm);
    publish(committed);
    return clock.get();
  }

  /// Called on the leader when a peer accepts the message sent at `sent`.
  public synchronized void acknowledged(String peer, long inTerm, ClockReading sent) {
    if (inTerm == term) {
      acknowledged.merge(peer, sent, (one, other) -> one.since(other) > 0 ? one : other);
      led = sent.isAfter(led) ? sent : led;
    }
  }

  /// Returns whether the peer has acknowledged any message in the current term.
  public synchronized boolean answered(String peer) {
    return acknowledged.containsKey(peer);
  }

  /// Called on the leader before it discloses a commit index to another replica.
  public synchronized void publish(long committed) {
    published = Math.max(published, committed);
  }

  /// Stops granting and renewing delegation leases for long enough to transfer leadership.
  ///
  /// @param delegationLease the duration of a delegation lease
  /// @return the time until the last existing lease expires
  public synchronized Duration resign(Duration delegation) {
    ClockReading now = clock.get();
    long left = Math.max(0, delegation.toNanos() - now.since(vouched));
    resigned = now.before(-left - rules.electionNanos());
    return Duration.ofNanos(left);
  }

  /// Called on the leader before it sends TimeoutNow. The target may then win without waiting, so
  /// the leader lease is disabled for the rest of the term.
  ///
  /// @return the time since the last delegation renewal
  public synchronized Duration handingOver(long inTerm) {
    handedOver = Math.max(handedOver, inTerm);
    return inTerm == elected ? Duration.ofNanos(clock.get().since(vouched)) : Duration.ZERO;
  }

  /// Called on a follower when it receives a message from a leader.
  public synchronized void heard(long inTerm) {
    enter(inTerm);
    if (inTerm == term) {
      heard = clock.get();
      led = heard;
    }
  }

  /// Called on a follower when the leader of the term transfers leadership to it.
  ///
  /// @param sinceLastRenewal the result of [#beforeTransfer] on the leader
  public synchronized void invited(long inTerm, Duration unvouched) {
    if (inTerm >= invited) {
      invited = inTerm;
      unvouchedWhenInvited = unvouched;
    }
  }

  /// Called when the Raft node has started. Resets the time since the last leader contact.
  public synchronized void listening() {
    led = clock.get();
  }

  /// Returns the time since the last message from a leader or, on a leader, the last acknowledged
  /// one.
  public synchronized Duration silence() {
    return Duration.ofNanos(clock.get().since(led));
  }

  /// Returns whether a campaign for this term results from a leadership transfer.
  public synchronized boolean byInvitation(long forTerm) {
    return invited > 0 && forTerm == invited + 1;
  }

  /// Returns whether this replica may request votes. It may not shortly after a restart, because it
  /// does not know which leader it last acknowledged. Nor may it if a leader has made contact since
  /// the pre-vote, because voting for itself would violate that leader's lease.
  public synchronized boolean mayAsk(VoteRequest candidature) {
    ClockReading now = clock.get();
    boolean promised =
        !candidature.trial() && !candidature.byInvitation() && !rules.unbound(heard, now);
    if (promised || !rules.unbound(started, now)) {
      return false;
    }
    if (!candidature.trial()) {
      enter(candidature.term());
    }
    return true;
  }

  /// Returns whether this replica may process a vote request. Admitting a request other than a
  /// pre-vote ends this replica's own lease.
  public synchronized boolean mayVote(VoteRequest candidature) {
    ClockReading now = clock.get();
    boolean invitation = candidature.byInvitation();
    if (!rules.unbound(started, now) || (!invitation && !rules.unbound(heard, now))) {
      return false;
    }
    if (!candidature.trial()) {
      enter(candidature.term());
    }
    return true;
  }

  /// Returns whether this replica, as leader of the term, may serve reads without a quorum round.
  public synchronized boolean holds(long inTerm, Collection<String> others) {
    if (inTerm < term || handedOver >= inTerm) {
      return false;
    }
    if (others.isEmpty()) {
      return true; // a single voter needs no acknowledgements
    }
    if (inTerm != term) {
      return false;
    }
    List<ClockReading> responses =
        others.stream().filter(acknowledged::containsKey).map(acknowledged::get).toList();
    return rules.holds(others.size() + 1, responses, clock.get());
  }

  /// Returns whether this leader may grant or renew a delegation lease now, and records it if so.
  /// The leader then withholds its vote like the followers that support its lease, because its own
  /// vote could otherwise end the lease immediately.
  public synchronized boolean vouches(long inTerm, Collection<String> others) {
    if (!holds(inTerm, others) || resigned.isAfter(clock.get())) {
      return false;
    }
    vouched = clock.get();
    ClockReading oldest = vouched.before(rules.leaseNanos());
    heard = oldest.isAfter(heard) ? oldest : heard;
    return true;
  }

  /// Called on winning an election. Returns a lower bound on the time since an earlier leader
  /// renewed a delegation lease. The bound holds because the electing quorum intersects the quorum
  /// of the previous leader lease (ADR 0083). After a transfer, the previous leader supplies it
  /// (ADR 0085).
  public synchronized Duration elected(long inTerm, Collection<String> others) {
    if (inTerm > elected) { // false when resuming after a failed transfer
      long waited = others.isEmpty() ? 0 : rules.gapNanos();
      elected = inTerm;
      vouched = clock.get().before(byInvitation(inTerm) ? unvouchedWhenInvited.toNanos() : waited);
    }
    return Duration.ofNanos(clock.get().since(vouched));
  }

  /// Returns the highest disclosed commit index. A read below it could be older than one that
  /// another replica has already served.
  public synchronized long published() {
    return published;
  }

  /// Like [#publishedIndex], but returns 0 once a later term has begun, whose log may differ.
  public synchronized long publishedIn(long inTerm) {
    return inTerm == term ? published : 0;
  }

  private void enter(long newTerm) {
    if (newTerm > term) {
      term = newTerm;
      acknowledged.clear();
    }
  }
}
