package io.skerry.metadata.raft.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// P2: a leader serves local reads only while no other server can have been elected. Uses fake
/// clocks.
final class P2LeaseTest {
  private static final long ELECTION_MILLIS = 800;
  private static final long LEASE_MILLIS = 400;
  private static final List<String> OTHERS = List.of("b:1", "c:1");
  private static final long TERM = 7;

  private final FakeClocks clocks = new FakeClocks();

  /// Manually advanced monotonic and wall clocks.
  private static final class FakeClocks {
    private long monotonicMillis = 1_000_000;
    private long wallMillis = 1_700_000_000_000L;

    ClockReading now() {
      return new ClockReading(TimeUnit.MILLISECONDS.toNanos(monotonicMillis), wallMillis);
    }

    void advance(long millis) {
      monotonicMillis += millis;
      wallMillis += millis;
    }
  }

  private LeaderLeaseTracker started() {
    return new LeaderLeaseTracker(LeaseRules.ofElectionMillis(ELECTION_MILLIS), clocks::now);
  }

  private LeaderLeaseTracker running() {
    LeaderLeaseTracker tracker = started();
    clocks.advance(ELECTION_MILLIS);
    return tracker;
  }

  private static void exchange(LeaderLeaseTracker leader, String peer) {
    leader.onAcknowledged(peer, TERM, leader.beforeSend(TERM, 0));
  }

  private LeaderLeaseTracker leading() {
    LeaderLeaseTracker tracker = running();
    exchange(tracker, "b:1");
    return tracker;
  }

  @Test
  void leaseLastsHalfAnElectionTimeoutFromSendTime() {
    LeaderLeaseTracker tracker = running();
    ClockReading sent = tracker.beforeSend(TERM, 0);
    clocks.advance(150);
    tracker.onAcknowledged("b:1", TERM, sent);
    assertTrue(tracker.holdsLease(TERM, OTHERS));
    clocks.advance(LEASE_MILLIS - 151);
    assertTrue(tracker.holdsLease(TERM, OTHERS));
    clocks.advance(1);
    assertFalse(tracker.holdsLease(TERM, OTHERS));
  }

  @Test
  void leaseRequiresMajorityOfVoters() {
    LeaderLeaseTracker tracker = running();
    tracker.beforeSend(TERM, 0);
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    exchange(tracker, "learner:1");
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    exchange(tracker, "b:1");
    assertTrue(tracker.holdsLease(TERM, OTHERS));
    List<String> four = List.of("b:1", "c:1", "d:1", "e:1");
    assertFalse(tracker.holdsLease(TERM, four));
    exchange(tracker, "e:1");
    assertTrue(tracker.holdsLease(TERM, four));
  }

  @Test
  void delayedAcknowledgementDoesNotShortenLease() {
    LeaderLeaseTracker tracker = running();
    ClockReading first = tracker.beforeSend(TERM, 0);
    clocks.advance(300);
    ClockReading second = tracker.beforeSend(TERM, 0);
    tracker.onAcknowledged("b:1", TERM, second);
    tracker.onAcknowledged("b:1", TERM, first);
    clocks.advance(LEASE_MILLIS - 1);
    assertTrue(tracker.holdsLease(TERM, OTHERS));
  }

  @Test
  void acknowledgementsFromOtherTermsAreIgnored() {
    LeaderLeaseTracker tracker = running();
    ClockReading old = tracker.beforeSend(TERM - 1, 0);
    tracker.beforeSend(TERM, 0);
    tracker.onAcknowledged("b:1", TERM - 1, old);
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    assertFalse(tracker.holdsLease(TERM - 1, OTHERS));
  }

  @Test
  void clockDriftInvalidatesLeaseUntilNextRound() {
    LeaderLeaseTracker tracker = leading();
    clocks.wallMillis += LEASE_MILLIS / 10;
    assertTrue(tracker.holdsLease(TERM, OTHERS));
    clocks.wallMillis += 1;
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    exchange(tracker, "c:1");
    assertTrue(tracker.holdsLease(TERM, OTHERS));
  }

  @Test
  void suspendOrClockStepInvalidatesLease() {
    LeaderLeaseTracker tracker = leading();
    clocks.wallMillis += 3_600_000; // the monotonic clock stopped
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    LeaderLeaseTracker other = leading();
    clocks.wallMillis -= 60_000; // the wall clock was stepped back
    assertFalse(other.holdsLease(TERM, OTHERS));
  }

  @Test
  void transferEndsLeaseForTheTerm() {
    LeaderLeaseTracker tracker = leading();
    tracker.beforeTransfer(TERM);
    exchange(tracker, "b:1");
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    ClockReading next = tracker.beforeSend(TERM + 1, 0);
    tracker.onAcknowledged("b:1", TERM + 1, next);
    assertTrue(tracker.holdsLease(TERM + 1, OTHERS));
  }

  @Test
  void leaseEndsBeforeLeaderGrantsVote() {
    LeaderLeaseTracker tracker = leading();
    assertTrue(tracker.mayVote(new VoteRequest(TERM + 1, true, false)));
    assertTrue(tracker.holdsLease(TERM, OTHERS));
    assertTrue(tracker.mayVote(new VoteRequest(TERM + 1, false, false)));
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    exchange(tracker, "b:1");
    assertFalse(tracker.holdsLease(TERM, OTHERS));
  }

  @Test
  void noVotingDuringFirstElectionTimeout() {
    LeaderLeaseTracker tracker = started();
    for (boolean preVote : List.of(true, false)) {
      for (boolean transfer : List.of(true, false)) {
        VoteRequest request = new VoteRequest(TERM, preVote, transfer);
        assertFalse(tracker.mayVote(request));
        assertFalse(tracker.mayRequestVotes(request));
      }
    }
    clocks.advance(ELECTION_MILLIS - 1);
    assertFalse(tracker.mayVote(new VoteRequest(TERM, true, false)));
    clocks.advance(1);
    assertTrue(tracker.mayVote(new VoteRequest(TERM, true, false)));
    assertTrue(tracker.mayRequestVotes(new VoteRequest(TERM, false, false)));
  }

  @Test
  void followerWithholdsVoteForElectionTimeoutExceptOnTransfer() {
    LeaderLeaseTracker tracker = running();
    tracker.onLeaderMessage(TERM);
    clocks.advance(ELECTION_MILLIS - 1);
    assertFalse(tracker.mayVote(new VoteRequest(TERM + 1, true, false)));
    assertFalse(tracker.mayVote(new VoteRequest(TERM + 1, false, false)));
    assertTrue(tracker.mayRequestVotes(new VoteRequest(TERM + 1, true, false)));
    assertFalse(
        tracker.mayRequestVotes(new VoteRequest(TERM + 1, false, false)),
        "a candidate also votes for itself");
    assertTrue(tracker.mayVote(new VoteRequest(TERM + 1, false, true)));
    tracker.onLeaderMessage(TERM); // from the superseded leader, so ignored
    clocks.advance(1);
    assertTrue(tracker.mayVote(new VoteRequest(TERM + 2, false, false)));
  }

  @Test
  void transferAppliesOnlyToNextTerm() {
    LeaderLeaseTracker tracker = running();
    assertFalse(tracker.isTransferElection(1));
    tracker.onTimeoutNow(TERM, Duration.ZERO);
    assertFalse(tracker.isTransferElection(TERM));
    assertTrue(tracker.isTransferElection(TERM + 1));
    assertFalse(tracker.isTransferElection(TERM + 2));
  }

  @Test
  void publishedIndexIsMonotonic() {
    LeaderLeaseTracker tracker = running();
    tracker.beforeSend(TERM, 41);
    tracker.publish(43);
    tracker.beforeSend(TERM, 42);
    assertEquals(43, tracker.publishedIndex());
  }

  @Test
  void soleVoterHoldsLease() {
    assertTrue(running().holdsLease(TERM, List.of()));
  }

  /// The lease quorum uses the latest committed configuration, although a server that is being
  /// added already sends acknowledgements.
  @Test
  void onlyCurrentVotersCountTowardsLease() {
    LeaderLeaseTracker tracker = running();
    exchange(tracker, "d:1");
    assertFalse(tracker.holdsLease(TERM, OTHERS));
    List<String> withNew = List.of("b:1", "c:1", "d:1");
    assertFalse(tracker.holdsLease(TERM, withNew)); // two of four is not a majority
    exchange(tracker, "b:1");
    assertTrue(tracker.holdsLease(TERM, withNew));
    assertFalse(tracker.holdsLease(TERM, List.of("c:1", "e:1")));
  }

  /// When a group grows from one voter to two, the first can vote for the second. That vote must
  /// end its lease even if it still considers itself the sole voter.
  @Test
  void soleVoterLosesLeaseAfterVoteOrTransfer() {
    LeaderLeaseTracker tracker = running();
    assertTrue(tracker.holdsLease(TERM, List.of()));
    tracker.beforeSend(TERM, 0);
    assertTrue(tracker.holdsLease(TERM, List.of()));
    assertTrue(tracker.mayVote(new VoteRequest(TERM + 1, false, false)));
    assertFalse(tracker.holdsLease(TERM, List.of()));
    LeaderLeaseTracker other = running();
    other.beforeTransfer(TERM);
    assertFalse(other.holdsLease(TERM, List.of()));
  }

  /// Voters change one at a time so that every election quorum intersects every lease quorum of the
  /// previous and the next configuration.
  @Test
  void quorumsOfAdjacentConfigurationsIntersect() {
    LeaseRules rules = LeaseRules.ofElectionMillis(ELECTION_MILLIS);
    ClockReading now = clocks.now();
    for (int voters = 1; voters < 9; voters++) {
      for (int responses = 0; responses < voters; responses++) {
        if (rules.isLeaseValid(voters, Collections.nCopies(responses, now), now)) {
          int leaseQuorum = responses + 1;
          int electionQuorum = (voters + 1) / 2 + 1;
          assertTrue(
              leaseQuorum + electionQuorum > voters + 1,
              voters + " voters, " + responses + " responses");
          assertTrue(voters == 1 || leaseQuorum + (voters - 1) / 2 + 1 > voters);
        }
      }
    }
  }

  @Test
  void newReplicaVotesImmediately() {
    VoteRequest request = new VoteRequest(1, false, false);
    assertFalse(started().mayVote(request));
    LeaderLeaseTracker fresh =
        LeaderLeaseTracker.forNewReplica(LeaseRules.ofElectionMillis(ELECTION_MILLIS), clocks::now);
    assertTrue(fresh.mayRequestVotes(request));
    assertTrue(fresh.mayVote(request));
    fresh.onLeaderMessage(TERM);
    assertFalse(fresh.mayVote(new VoteRequest(TERM + 1, false, false)));
  }

  @Test
  void newLeaderNeverOverestimatesTimeSinceLastDelegation() {
    VoteRequest next =
        new VoteRequest(TERM + 1, /* preVote= */ false, /* leadershipTransfer= */ false);
    LeaderLeaseTracker winner = running();
    long assumedMillis = winner.onElected(TERM + 1, OTHERS).toMillis();
    assertEquals(360, assumedMillis);
    for (long age = 0; age < 2 * ELECTION_MILLIS; age += 7) {
      LeaderLeaseTracker follower = running();
      LeaderLeaseTracker leader = leading();
      follower.onLeaderMessage(TERM);
      clocks.advance(age);
      boolean delegated = leader.tryDelegate(TERM, OTHERS);
      assertEquals(age < LEASE_MILLIS, delegated);
      clocks.advance(assumedMillis);

      // Every majority includes the follower or the leader.
      assertFalse(delegated && follower.mayVote(next), "the follower, at " + age);
      assertFalse(delegated && leader.mayVote(next), "the leader, at " + age);
      clocks.advance(ELECTION_MILLIS);
      assertTrue(leader.mayVote(next));
    }
  }

  @Test
  void transferOrSoleVoterElectionImpliesNoElapsedTime() {
    LeaderLeaseTracker tracker = running();
    tracker.onTimeoutNow(TERM, Duration.ZERO);

    assertTrue(tracker.onElected(TERM + 1, OTHERS).isZero());
    assertFalse(tracker.onElected(TERM + 2, OTHERS).isZero());
    assertTrue(tracker.onElected(TERM + 3, List.of()).isZero());
  }

  @Test
  void transferPassesOnTimeSinceLastDelegation() {
    Duration delegation = Duration.ofMillis(600);
    LeaderLeaseTracker leader = leading();
    assertEquals(360, leader.onElected(TERM, OTHERS).toMillis());
    assertEquals(
        240,
        leader.suspendDelegations(delegation).toMillis(),
        "remaining delegations of the previous leader");
    clocks.advance(240 + ELECTION_MILLIS);
    exchange(leader, "b:1");
    assertTrue(leader.tryDelegate(TERM, OTHERS), "no transfer took place");

    clocks.advance(100);
    assertEquals(500, leader.suspendDelegations(delegation).toMillis());
    assertTrue(leader.holdsLease(TERM, OTHERS), "lease reads are unaffected");
    assertFalse(leader.tryDelegate(TERM, OTHERS));
    clocks.advance(200);
    LeaderLeaseTracker successor =
        LeaderLeaseTracker.forNewReplica(LeaseRules.ofElectionMillis(ELECTION_MILLIS), clocks::now);
    successor.onTimeoutNow(TERM, leader.beforeTransfer(TERM));
    successor.onTimeoutNow(TERM - 1, Duration.ofHours(1)); // delayed message
    assertEquals(300, successor.onElected(TERM + 1, OTHERS).toMillis());
    assertEquals(
        300,
        leader.onElected(TERM, OTHERS).toMillis(),
        "the old leader resumes after a failed transfer");
  }

  @Test
  void transferBeforeLeaderStartReportsNoElapsedTime() {
    LeaderLeaseTracker tracker = leading();
    assertTrue(tracker.beforeTransfer(TERM).isZero());
  }
}
