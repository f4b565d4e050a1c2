package io.skerry.metadata.raft.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// P2: a leader answers reads by itself only while nobody else can have become leader. Clocks are
/// handed in.
final class P2LeaseTest {
  private static final long ELECTION_MILLIS = 800;
  private static final long LEASE_MILLIS = 400;
  private static final List<String> OTHERS = List.of("b:1", "c:1");
  private static final long TERM = 7;

  private final TwoClocks clocks = new TwoClocks();

  /// Both clocks, set by the test.
  private static final class TwoClocks {
    private long monotonicMillis = 1_000_000;
    private long wallMillis = 1_700_000_000_000L;

    ClockReading now() {
      return new ClockReading(TimeUnit.MILLISECONDS.toNanos(monotonicMillis), wallMillis);
    }

    void pass(long millis) {
      monotonicMillis += millis;
      wallMillis += millis;
    }
  }

  private LeaderLeaseTracker started() {
    return new LeaderLeaseTracker(LeaseRules.ofElectionMillis(ELECTION_MILLIS), clocks::now);
  }

  private LeaderLeaseTracker running() {
    LeaderLeaseTracker book = started();
    clocks.pass(ELECTION_MILLIS);
    return book;
  }

  private static void exchange(LeaderLeaseTracker leader, String peer) {
    leader.onAcknowledged(peer, TERM, leader.beforeSend(TERM, 0));
  }

  private LeaderLeaseTracker leading() {
    LeaderLeaseTracker book = running();
    exchange(book, "b:1");
    return book;
  }

  @Test
  void holdsForHalfAnElectionTimeoutFromTheSending() {
    LeaderLeaseTracker book = running();
    ClockReading sent = book.beforeSend(TERM, 0);
    clocks.pass(150);
    book.onAcknowledged("b:1", TERM, sent);
    assertTrue(book.holdsLease(TERM, OTHERS));
    clocks.pass(LEASE_MILLIS - 151);
    assertTrue(book.holdsLease(TERM, OTHERS));
    clocks.pass(1);
    assertFalse(book.holdsLease(TERM, OTHERS));
  }

  @Test
  void needsAMajorityAndOnlyOfVoters() {
    LeaderLeaseTracker book = running();
    book.beforeSend(TERM, 0);
    assertFalse(book.holdsLease(TERM, OTHERS));
    exchange(book, "learner:1");
    assertFalse(book.holdsLease(TERM, OTHERS));
    exchange(book, "b:1");
    assertTrue(book.holdsLease(TERM, OTHERS));
    List<String> four = List.of("b:1", "c:1", "d:1", "e:1");
    assertFalse(book.holdsLease(TERM, four));
    exchange(book, "e:1");
    assertTrue(book.holdsLease(TERM, four));
  }

  @Test
  void anAnswerThatComesLateDoesNotShortenIt() {
    LeaderLeaseTracker book = running();
    ClockReading first = book.beforeSend(TERM, 0);
    clocks.pass(300);
    ClockReading second = book.beforeSend(TERM, 0);
    book.onAcknowledged("b:1", TERM, second);
    book.onAcknowledged("b:1", TERM, first);
    clocks.pass(LEASE_MILLIS - 1);
    assertTrue(book.holdsLease(TERM, OTHERS));
  }

  @Test
  void answersOfAnotherTermDoNotCount() {
    LeaderLeaseTracker book = running();
    ClockReading old = book.beforeSend(TERM - 1, 0);
    book.beforeSend(TERM, 0);
    book.onAcknowledged("b:1", TERM - 1, old);
    assertFalse(book.holdsLease(TERM, OTHERS));
    assertFalse(book.holdsLease(TERM - 1, OTHERS));
  }

  @Test
  void isVoidWhenTheClocksMoveApartUntilANewRound() {
    LeaderLeaseTracker book = leading();
    clocks.wallMillis += LEASE_MILLIS / 10;
    assertTrue(book.holdsLease(TERM, OTHERS));
    clocks.wallMillis += 1;
    assertFalse(book.holdsLease(TERM, OTHERS));
    exchange(book, "c:1");
    assertTrue(book.holdsLease(TERM, OTHERS));
  }

  @Test
  void isVoidWhenTheMachineWasSuspended() {
    LeaderLeaseTracker book = leading();
    clocks.wallMillis += 3_600_000; // the monotonic clock stood still
    assertFalse(book.holdsLease(TERM, OTHERS));
    LeaderLeaseTracker other = leading();
    clocks.wallMillis -= 60_000; // somebody set the clock
    assertFalse(other.holdsLease(TERM, OTHERS));
  }

  @Test
  void endsForTheTermWhenALeaderHandsOver() {
    LeaderLeaseTracker book = leading();
    book.beforeTransfer(TERM);
    exchange(book, "b:1");
    assertFalse(book.holdsLease(TERM, OTHERS));
    ClockReading next = book.beforeSend(TERM + 1, 0);
    book.onAcknowledged("b:1", TERM + 1, next);
    assertTrue(book.holdsLease(TERM + 1, OTHERS));
  }

  @Test
  void endsBeforeTheLeaderVotesForAnother() {
    LeaderLeaseTracker book = leading();
    assertTrue(book.mayVote(new VoteRequest(TERM + 1, true, false)));
    assertTrue(book.holdsLease(TERM, OTHERS));
    assertTrue(book.mayVote(new VoteRequest(TERM + 1, false, false)));
    assertFalse(book.holdsLease(TERM, OTHERS));
    exchange(book, "b:1");
    assertFalse(book.holdsLease(TERM, OTHERS));
  }

  @Test
  void nobodyVotesOrAsksInTheFirstElectionTimeoutAfterTheStart() {
    LeaderLeaseTracker book = started();
    for (boolean trial : List.of(true, false)) {
      for (boolean invited : List.of(true, false)) {
        VoteRequest candidature = new VoteRequest(TERM, trial, invited);
        assertFalse(book.mayVote(candidature));
        assertFalse(book.mayRequestVotes(candidature));
      }
    }
    clocks.pass(ELECTION_MILLIS - 1);
    assertFalse(book.mayVote(new VoteRequest(TERM, true, false)));
    clocks.pass(1);
    assertTrue(book.mayVote(new VoteRequest(TERM, true, false)));
    assertTrue(book.mayRequestVotes(new VoteRequest(TERM, false, false)));
  }

  @Test
  void aFollowerWaitsAnElectionTimeoutUnlessTheLeaderInvites() {
    LeaderLeaseTracker book = running();
    book.onLeaderMessage(TERM);
    clocks.pass(ELECTION_MILLIS - 1);
    assertFalse(book.mayVote(new VoteRequest(TERM + 1, true, false)));
    assertFalse(book.mayVote(new VoteRequest(TERM + 1, false, false)));
    assertTrue(book.mayRequestVotes(new VoteRequest(TERM + 1, true, false)));
    assertFalse(
        book.mayRequestVotes(new VoteRequest(TERM + 1, false, false)), "its own vote counts, too");
    assertTrue(book.mayVote(new VoteRequest(TERM + 1, false, true)));
    book.onLeaderMessage(TERM); // of a leader that the vote has replaced: does not bind
    clocks.pass(1);
    assertTrue(book.mayVote(new VoteRequest(TERM + 2, false, false)));
  }

  @Test
  void anInvitationIsForTheNextTermOnly() {
    LeaderLeaseTracker book = running();
    assertFalse(book.isTransferElection(1));
    book.onTimeoutNow(TERM, Duration.ZERO);
    assertFalse(book.isTransferElection(TERM));
    assertTrue(book.isTransferElection(TERM + 1));
    assertFalse(book.isTransferElection(TERM + 2));
  }

  @Test
  void tellsWhatOthersMayHaveShown() {
    LeaderLeaseTracker book = running();
    book.beforeSend(TERM, 41);
    book.publish(43);
    book.beforeSend(TERM, 42);
    assertEquals(43, book.publishedIndex());
  }

  @Test
  void aLoneVoterIsItsOwnMajority() {
    assertTrue(running().holdsLease(TERM, List.of()));
  }

  /// A leader counts the voters of the newest change that is committed; a server that is being
  /// added answers it like the others.
  @Test
  void answersOfAServerCountOnceItIsAVoterAndNoLongerWhenItIsNone() {
    LeaderLeaseTracker book = running();
    exchange(book, "d:1");
    assertFalse(book.holdsLease(TERM, OTHERS));
    List<String> withNew = List.of("b:1", "c:1", "d:1");
    assertFalse(book.holdsLease(TERM, withNew)); // two of four are no majority
    exchange(book, "b:1");
    assertTrue(book.holdsLease(TERM, withNew));
    assertFalse(book.holdsLease(TERM, List.of("c:1", "e:1")));
  }

  /// One voter becomes two: the second one may be elected by the first one's vote, of which the
  /// first one must know although it was alone a moment ago.
  @Test
  void aLoneVoterThatHasVotedForASecondOneHasNoLease() {
    LeaderLeaseTracker book = running();
    assertTrue(book.holdsLease(TERM, List.of()));
    book.beforeSend(TERM, 0);
    assertTrue(book.holdsLease(TERM, List.of()));
    assertTrue(book.mayVote(new VoteRequest(TERM + 1, false, false)));
    assertFalse(book.holdsLease(TERM, List.of()));
    LeaderLeaseTracker other = running();
    other.beforeTransfer(TERM);
    assertFalse(other.holdsLease(TERM, List.of()));
  }

  /// Why voters change one at a time: whoever elects a leader in one configuration shares a server
  /// with whoever keeps a lease in the one before or behind it.
  @Test
  void majoritiesOfNeighbouringConfigurationsMeet() {
    LeaseRules rules = LeaseRules.ofElectionMillis(ELECTION_MILLIS);
    ClockReading now = clocks.now();
    for (int voters = 1; voters < 9; voters++) {
      for (int responses = 0; responses < voters; responses++) {
        if (rules.isLeaseValid(voters, Collections.nCopies(responses, now), now)) {
          int keeping = responses + 1;
          int electing = (voters + 1) / 2 + 1;
          assertTrue(
              keeping + electing > voters + 1, voters + " voters, " + responses + " answers");
          assertTrue(voters == 1 || keeping + (voters - 1) / 2 + 1 > voters);
        }
      }
    }
  }

  @Test
  void aReplicaThatNeverPromisedAnythingVotesAtOnce() {
    VoteRequest candidature = new VoteRequest(1, false, false);
    assertFalse(started().mayVote(candidature));
    LeaderLeaseTracker fresh =
        LeaderLeaseTracker.forNewReplica(LeaseRules.ofElectionMillis(ELECTION_MILLIS), clocks::now);
    assertTrue(fresh.mayRequestVotes(candidature));
    assertTrue(fresh.mayVote(candidature));
    fresh.onLeaderMessage(TERM);
    assertFalse(fresh.mayVote(new VoteRequest(TERM + 1, false, false)));
  }

  @Test
  void nobodyWinsSoonerAfterALeaderHasVouchedThanTheWinnerBelieves() {
    VoteRequest next = new VoteRequest(TERM + 1, /* trial= */ false, /* byInvitation= */ false);
    LeaderLeaseTracker winner = running();
    long believed = winner.onElected(TERM + 1, OTHERS).toMillis();
    assertEquals(360, believed);
    for (long age = 0; age < 2 * ELECTION_MILLIS; age += 7) {
      LeaderLeaseTracker follower = running();
      LeaderLeaseTracker leader = leading();
      follower.onLeaderMessage(TERM);
      clocks.pass(age);
      boolean vouched = leader.tryDelegate(TERM, OTHERS);
      assertEquals(age < LEASE_MILLIS, vouched);
      clocks.pass(believed);

      // One of the two is in every majority.
      assertFalse(vouched && follower.mayVote(next), "the follower, at " + age);
      assertFalse(vouched && leader.mayVote(next), "the leader, at " + age);
      clocks.pass(ELECTION_MILLIS);
      assertTrue(leader.mayVote(next));
    }
  }

  @Test
  void whoWasInvitedOrIsAloneHasNotWaited() {
    LeaderLeaseTracker book = running();
    book.onTimeoutNow(TERM, Duration.ZERO);

    assertTrue(book.onElected(TERM + 1, OTHERS).isZero());
    assertFalse(book.onElected(TERM + 2, OTHERS).isZero());
    assertTrue(book.onElected(TERM + 3, List.of()).isZero());
  }

  @Test
  void whoWasInvitedKnowsSinceWhenNobodyHasVouched() {
    Duration delegation = Duration.ofMillis(600);
    LeaderLeaseTracker leader = leading();
    assertEquals(360, leader.onElected(TERM, OTHERS).toMillis());
    assertEquals(
        240, leader.suspendDelegations(delegation).toMillis(), "those of the leader before");
    clocks.pass(240 + ELECTION_MILLIS);
    exchange(leader, "b:1");
    assertTrue(leader.tryDelegate(TERM, OTHERS), "nobody has taken over");

    clocks.pass(100);
    assertEquals(500, leader.suspendDelegations(delegation).toMillis());
    assertTrue(leader.holdsLease(TERM, OTHERS), "it reads as ever");
    assertFalse(leader.tryDelegate(TERM, OTHERS));
    clocks.pass(200);
    LeaderLeaseTracker successor =
        LeaderLeaseTracker.forNewReplica(LeaseRules.ofElectionMillis(ELECTION_MILLIS), clocks::now);
    successor.onTimeoutNow(TERM, leader.beforeTransfer(TERM));
    successor.onTimeoutNow(TERM - 1, Duration.ofHours(1)); // comes late
    assertEquals(300, successor.onElected(TERM + 1, OTHERS).toMillis());
    assertEquals(300, leader.onElected(TERM, OTHERS).toMillis(), "if it has to go on itself");
  }

  @Test
  void whoHandsOverBeforeHeHasBegunToLeadPromisesNothing() {
    LeaderLeaseTracker book = leading();
    assertTrue(book.beforeTransfer(TERM).isZero());
  }
}
