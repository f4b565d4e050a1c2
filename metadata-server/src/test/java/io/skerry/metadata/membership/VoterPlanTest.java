package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.membership.VoterPlan.Desired;
import io.skerry.metadata.membership.VoterPlan.Members;
import io.skerry.metadata.membership.VoterPlan.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The voters of a group come to what is wanted, one at a time, and never through a configuration
/// in which too few answer.
class VoterPlanTest {
  private static final List<String> THREE = List.of("a:1", "b:1", "c:1");

  private static VoterPlan plan(
      String self, List<String> voters, List<String> reachable, Set<String> wanted) {
    return plan(self, voters, reachable, wanted, Set.of());
  }

  private static VoterPlan plan(
      String self,
      List<String> voters,
      List<String> reachable,
      Set<String> wanted,
      Set<String> paused) {
    return new VoterPlan(
        self, members(voters, reachable), voting(wanted), wanted, Set.of(), paused);
  }

  private static Members members(List<String> voters, List<String> reachable) {
    return new Members(voters, List.of(), reachable);
  }

  private static Desired voting(Set<String> wanted) {
    return new Desired(wanted, Set.of());
  }

  @Test
  void restsWhenEverybodyIsWhereHeShouldBe() {
    assertInstanceOf(Step.None.class, plan("a:1", THREE, THREE, Set.copyOf(THREE)).next());
  }

  @Test
  void addsBeforeItRemoves() {
    Set<String> wanted = Set.of("b:1", "c:1", "d:1");
    assertEquals(new Step.AddVoter("d:1"), plan("b:1", THREE, THREE, wanted).next());
    List<String> four = List.of("a:1", "b:1", "c:1", "d:1");
    assertEquals(new Step.RemoveVoter("a:1"), plan("b:1", four, four, wanted).next());
  }

  @Test
  void aNewOneThatDoesNotCatchUpDoesNotHoldUpTheRest() {
    Set<String> wanted = Set.of("b:1", "c:1", "d:1");
    VoterPlan paused = plan("b:1", THREE, THREE, wanted, Set.of("d:1"));
    assertEquals(new Step.RemoveVoter("a:1"), paused.next());
  }

  @Test
  void aLeaderThatGoesHandsOverLast() {
    Set<String> wanted = Set.of("c:1");
    assertEquals(new Step.RemoveVoter("b:1"), plan("a:1", THREE, THREE, wanted).next());
    List<String> two = List.of("a:1", "c:1");
    assertEquals(new Step.TransferLeadership("c:1"), plan("a:1", two, two, wanted).next());
    assertInstanceOf(Step.Wait.class, plan("a:1", two, List.of("a:1"), wanted).next());
  }

  @Test
  void waitsWhileTheRestCouldNotDecide() {
    Set<String> wanted = Set.of("b:1", "c:1");
    Step step = plan("b:1", THREE, List.of("a:1", "b:1"), wanted).next();
    assertTrue(assertInstanceOf(Step.Wait.class, step).reason().contains("2 of 2"));
    assertEquals(
        new Step.RemoveVoter("a:1"), plan("b:1", THREE, List.of("b:1", "c:1"), wanted).next());
  }

  /// Two leave, and one of them is dead: without the living one too few would answer.
  @Test
  void whoIsDeadGoesFirst() {
    List<String> answering = List.of("a:1", "c:1");
    assertEquals(new Step.RemoveVoter("b:1"), plan("c:1", THREE, answering, Set.of("c:1")).next());
    assertEquals(new Step.RemoveVoter("b:1"), plan("a:1", THREE, answering, Set.of("c:1")).next());
  }

  @Test
  void aDataGroupTakesOnlyWhoVotesInGroupZeroAndGroupZeroKeepsWhoVotesInADataGroup() {
    Set<String> wanted = Set.of("a:1", "b:1", "c:1", "d:1");
    VoterPlan data =
        new VoterPlan(
            "a:1", members(THREE, THREE), voting(wanted), Set.copyOf(THREE), Set.of(), Set.of());
    assertInstanceOf(Step.None.class, data.next());
    VoterPlan root =
        new VoterPlan(
            "a:1",
            members(THREE, THREE),
            voting(Set.of("a:1", "b:1")),
            Set.of(),
            Set.of("c:1"),
            Set.of());
    assertInstanceOf(Step.None.class, root.next());
  }

  @Test
  void aLearnerIsTaughtAndDismissedBeforeItVotes() {
    Members four = new Members(THREE, List.of("d:1"), THREE);
    Set<String> all = Set.of("a:1", "b:1", "c:1", "d:1");
    Desired follows = new Desired(Set.copyOf(THREE), Set.of("d:1"));
    assertEquals(new Step.AddLearner("d:1"), plan(members(THREE, THREE), follows, all).next());
    assertInstanceOf(Step.None.class, plan(members(THREE, THREE), follows, Set.of()).next());
    assertInstanceOf(Step.None.class, plan(four, follows, all).next());
    assertEquals(new Step.RemoveLearner("d:1"), plan(four, voting(all), all).next());
    assertEquals(new Step.AddVoter("d:1"), plan(members(THREE, THREE), voting(all), all).next());
    assertEquals(new Step.RemoveLearner("d:1"), plan(four, voting(Set.copyOf(THREE)), all).next());
  }

  @Test
  void aVoterGivesItsVoteBackBeforeItLearns() {
    Desired wish = new Desired(Set.of("a:1", "b:1"), Set.of("c:1"));
    Set<String> all = Set.copyOf(THREE);
    assertEquals(new Step.RemoveVoter("c:1"), plan(members(THREE, THREE), wish, all).next());
    List<String> two = List.of("a:1", "b:1");
    assertEquals(new Step.AddLearner("c:1"), plan(members(two, two), wish, all).next());
  }

  private static VoterPlan plan(Members now, Desired wish, Set<String> admitted) {
    return new VoterPlan("a:1", now, wish, admitted, Set.of(), Set.of());
  }

  /// Servers come, go, crash and return while leaders plan; the wish to remove one is taken only as
  /// the command takes it.
  @Test
  void everyRandomWishIsReachedWithoutStoppingTheGroup() {
    long first = Long.getLong("seed", System.nanoTime());
    for (int run = 0; run < 300; run++) {
      long seed = first + run;
      assertDoesNotThrow(new World(new Random(seed))::run, "-Dseed=" + seed);
    }
  }

  /// One group, as simple as it can be.
  private static final class World {
    private final Random random;
    private final Set<String> voters = new TreeSet<>(THREE);
    private final Set<String> learners = new TreeSet<>();
    private final Set<String> wanted = new TreeSet<>(THREE);
    private final Set<String> following = new TreeSet<>();
    private final Set<String> up = new TreeSet<>(THREE);
    private int named = 3;

    World(Random random) {
      this.random = random;
    }

    void run() {
      for (int i = 0; i < 200; i++) {
        disturb();
        step();
      }
      up.addAll(voters);
      up.addAll(wanted);
      for (int i = 0; i < 100 && !(voters.equals(wanted) && learners.equals(following)); i++) {
        step();
      }
      assertEquals(wanted, voters);
      assertEquals(following, learners);
    }

    private void disturb() {
      switch (random.nextInt(7)) {
        case 0 -> {
          if (wanted.size() < 7) {
            String fresh = "n" + ++named + ":1";
            wanted.add(fresh);
            up.add(fresh);
          }
        }
        case 1 -> {
          String victim = any(wanted);
          Set<String> rest = new HashSet<>(wanted);
          rest.remove(victim);
          long answering = rest.stream().filter(up::contains).filter(voters::contains).count();
          if (!rest.isEmpty() && answering >= rest.size() / 2 + 1) {
            wanted.remove(victim);
            if (random.nextBoolean()) {
              following.add(victim);
            }
          }
        }
        case 3 -> {
          if (!following.isEmpty()) {
            String promoted = any(following);
            following.remove(promoted);
            wanted.add(promoted);
          }
        }
        case 2 -> {
          String victim = any(voters);
          Set<String> left = new HashSet<>(up);
          left.remove(victim);
          if (majority(left)) {
            up.remove(victim);
          }
        }
        default -> up.add(any(voters));
      }
    }

    private void step() {
      if (!majority(up)) {
        return; // nobody leads
      }
      List<String> able = voters.stream().filter(up::contains).toList();
      String leader = able.get(random.nextInt(able.size()));
      List<String> reachable = voters.stream().filter(up::contains).toList();
      Set<String> all = new TreeSet<>(wanted);
      all.addAll(following);
      Members now = new Members(List.copyOf(voters), List.copyOf(learners), reachable);
      Desired wish = new Desired(wanted, following);
      Step step = new VoterPlan(leader, now, wish, all, Set.of(), Set.of()).next();
      switch (step) {
        case Step.AddVoter add -> {
          assertTrue(wanted.contains(add.address()) && !voters.contains(add.address()));
          assertTrue(!learners.contains(add.address()));
          if (up.contains(add.address())) {
            voters.add(add.address());
            assertTrue(majority(up), "voters " + voters + ", up " + up);
          }
        }
        case Step.RemoveVoter remove -> {
          assertTrue(voters.contains(remove.address()) && !wanted.contains(remove.address()));
          assertTrue(!remove.address().equals(leader));
          voters.remove(remove.address());
          assertTrue(majority(up), "voters " + voters + ", up " + up);
        }
        case Step.AddLearner(String address) -> {
          assertTrue(!voters.contains(address));
          learners.add(address);
        }
        case Step.RemoveLearner(String address) -> learners.remove(address);
        case Step.TransferLeadership to -> assertTrue(voters.contains(to.address()));
        case Step.Wait _, Step.None _ -> {}
      }
    }

    private boolean majority(Set<String> of) {
      return voters.stream().filter(of::contains).count() >= voters.size() / 2 + 1;
    }

    private String any(Set<String> from) {
      return List.copyOf(from).get(random.nextInt(from.size()));
    }
  }

  @Test
  void aGroupDoesNotShrinkWhileItsVotersMove() {
    Desired wish = new Desired(Set.of("b:1", "c:1", "d:1"), Set.of("a:1"));
    VoterPlan plan =
        new VoterPlan("b:1", members(THREE, THREE), wish, wish.voters(), Set.of(), Set.of("d:1"));
    assertInstanceOf(Step.Wait.class, plan.next());
  }

  @Test
  void aLearnerWhoStillVotesElsewhereGoesOnLearning() {
    Members now = new Members(THREE, List.of("d:1"), THREE);
    Desired wish = voting(Set.copyOf(THREE));
    assertInstanceOf(
        Step.None.class,
        new VoterPlan("a:1", now, wish, wish.voters(), Set.of("d:1"), Set.of()).next());
  }
}
