package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// What one replica has promised and been promised, as its transport sees it: the answers that a
/// leader's lease rests on, and when this replica last heard of a leader. Every message is written
/// down before it is sent or handed on, so that a lease ends before this server's vote does harm.
public final class LeaderLeaseTracker {
  private final LeaseRules rules;
  private final Supplier<ClockReading> clock;
  private final ClockReading started;
  private final Map<String, ClockReading> acknowledged = new HashMap<>();
  private ClockReading heard;

  /// When a leader was last known here to be at work: another one, or this one.
  private ClockReading led;

  /// No leader has begun or renewed a delegation since, as far as this one has to know.
  private ClockReading vouched;

  /// Until then this replica vouches for nothing.
  private ClockReading resigned;

  /// The newest term in which this replica has led, followed or voted.
  private long term;

  /// The newest term that this replica has won.
  private long elected;

  /// The newest term whose leader, this replica, has asked another one to take over.
  private long handedOver;

  /// The newest term whose leader has asked this replica to take over.
  private long invited;

  /// For how long no delegation had been renewed then.
  private Duration unvouchedWhenInvited = Duration.ZERO;

  /// The newest index that anybody else may know to be committed through this replica.
  private long published;

  /// The book of a replica that has just started, and may have promised before what it has
  /// forgotten.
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

  /// The book of a replica that has never voted for a leader nor followed one, so that it is bound
  /// by nothing: the voters of a new group need not wait for each other.
  public static LeaderLeaseTracker unbound(LeaseRules rules, Supplier<ClockReading> clock) {
    return new LeaderLeaseTracker(rules, clock, clock.get().before(rules.electionNanos()));
  }

  /// As leader: log entries or a heartbeat are about to be sent.
  ///
  /// @param committed the index that the message gives as committed
  /// @return the moment to be shown when the answer comes
  public synchronized ClockReading sending(long inTerm, long committed) {
    enter(inTerm);
    publish(committed);
    return clock.get();
  }

  /// As leader: a peer has accepted what was sent at that moment.
  public synchronized void acknowledged(String peer, long inTerm, ClockReading sent) {
    if (inTerm == term) {
      acknowledged.merge(peer, sent, (one, other) -> one.since(other) > 0 ? one : other);
      led = sent.isAfter(led) ? sent : led;
    }
  }

  /// As leader: whether a peer has accepted anything in this term.
  public synchronized boolean answered(String peer) {
    return acknowledged.containsKey(peer);
  }

  /// As leader: another replica is about to learn that this index is committed.
  public synchronized void publish(long committed) {
    published = Math.max(published, committed);
  }

  /// As leader that wants to hand over: vouches for nothing from now on, until that has had its
  /// time.
  ///
  /// @param delegation how long one lasts
  /// @return how long the last one may still last
  public synchronized Duration resign(Duration delegation) {
    ClockReading now = clock.get();
    long left = Math.max(0, delegation.toNanos() - now.since(vouched));
    resigned = now.before(-left - rules.electionNanos());
    return Duration.ofNanos(left);
  }

  /// As leader: another replica is about to be asked to take over. From now on it may win without
  /// waiting, for as long as this term lasts.
  ///
  /// @return for how long no leader has vouched
  public synchronized Duration handingOver(long inTerm) {
    handedOver = Math.max(handedOver, inTerm);
    return inTerm == elected ? Duration.ofNanos(clock.get().since(vouched)) : Duration.ZERO;
  }

  /// As follower: a message of a leader has come.
  public synchronized void heard(long inTerm) {
    enter(inTerm);
    if (inTerm == term) {
      heard = clock.get();
      led = heard;
    }
  }

  /// As follower: the leader of this term asks to be replaced by this replica.
  ///
  /// @param unvouched what [#handingOver] has said there
  public synchronized void invited(long inTerm, Duration unvouched) {
    if (inTerm >= invited) {
      invited = inTerm;
      unvouchedWhenInvited = unvouched;
    }
  }

  /// Raft has begun here: silence counts from now.
  public synchronized void listening() {
    led = clock.get();
  }

  /// For how long no leader has been heard of, and none has been answered here.
  public synchronized Duration silence() {
    return Duration.ofNanos(clock.get().since(led));
  }

  /// Whether a candidature for this term follows the wish of the leader before it.
  public synchronized boolean byInvitation(long forTerm) {
    return invited > 0 && forTerm == invited + 1;
  }

  /// Whether this replica may ask for votes. One that has just started may not: it has forgotten
  /// whom it has promised to wait. Nor may one that has heard of a leader since it began to ask:
  /// its own vote would break the promise that lets the leader answer reads.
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

  /// Whether this replica may answer a candidate. If it may and the vote is a real one, a lease of
  /// its own is over.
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

  /// Whether this replica, which leads in this term, may answer reads without asking a majority.
  ///
  /// @param others the other voters
  public synchronized boolean holds(long inTerm, Collection<String> others) {
    if (inTerm < term || handedOver >= inTerm) {
      return false;
    }
    if (others.isEmpty()) {
      return true; // the only voter exchanges no messages, and has given no vote to a second one
    }
    if (inTerm != term) {
      return false;
    }
    List<ClockReading> responses =
        others.stream().filter(acknowledged::containsKey).map(acknowledged::get).toList();
    return rules.holds(others.size() + 1, responses, clock.get());
  }

  /// As leader: whether it may begin or renew a delegation now. If so it is bound as the voters are
  /// that its lease rests on, for its own vote could end that lease at once.
  public synchronized boolean vouches(long inTerm, Collection<String> others) {
    if (!holds(inTerm, others) || resigned.isAfter(clock.get())) {
      return false;
    }
    vouched = clock.get();
    ClockReading oldest = vouched.before(rules.leaseNanos());
    heard = oldest.isAfter(heard) ? oldest : heard;
    return true;
  }

  /// As winner of this term: for how long, at least, no earlier leader has vouched (ADR 0083). Of
  /// the voters who have elected this replica one is of the majority that its lease rested on. Who
  /// was invited has been told (ADR 0085).
  ///
  /// @param others the other voters
  public synchronized Duration elected(long inTerm, Collection<String> others) {
    if (inTerm > elected) { // else it goes on, since nobody has taken over
      long waited = others.isEmpty() ? 0 : rules.gapNanos();
      elected = inTerm;
      vouched = clock.get().before(byInvitation(inTerm) ? unvouchedWhenInvited.toNanos() : waited);
    }
    return Duration.ofNanos(clock.get().since(vouched));
  }

  /// A read that shows less than this may go back behind what another replica has shown.
  public synchronized long published() {
    return published;
  }

  /// As leader of this term: the same, or 0 once a later term has begun, whose log may be another.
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
