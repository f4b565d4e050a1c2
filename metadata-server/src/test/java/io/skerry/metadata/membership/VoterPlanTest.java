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

/// Tests that the voters of a metadata group converge to the desired set one change at a time,
/// without losing quorum.
class VoterPlanTest {
  private static final List<String> THREE = List.of("a:1", "b:1", "c:1");

  private static VoterPlan plan(
      String self, List<String> voters, List<String> reachable, Set<String> desiredVoters) {
    return plan(self, voters, reachable, desiredVoters, Set.of());
  }

  private static VoterPlan plan(
      String self,
      List<String> voters,
      List<String> reachable,
      Set<String> desiredVoters,
      Set<String> paused) {
    return new VoterPlan(
        self, members(voters, reachable), voting(desiredVoters), desiredVoters, Set.of(), paused);
  }

  private static Members members(List<String> voters, List<String> reachable) {
    return new Members(voters, List.of(), reachable);
  }

  private static Desired voting(Set<String> desiredVoters) {
    return new Desired(desiredVoters, Set.of());
  }

  @Test
  void noStepWhenMembershipMatches() {
    assertInstanceOf(Step.None.class, plan("a:1", THREE, THREE, Set.copyOf(THREE)).next());
  }

  @Test
  void addsBeforeRemoving() {
    Set<String> desiredVoters = Set.of("b:1", "c:1", "d:1");
    assertEquals(new Step.AddVoter("d:1"), plan("b:1", THREE, THREE, desiredVoters).next());
    List<String> four = List.of("a:1", "b:1", "c:1", "d:1");
    assertEquals(new Step.RemoveVoter("a:1"), plan("b:1", four, four, desiredVoters).next());
  }

  @Test
  void laggingNewVoterDoesNotBlockRemoval() {
    Set<String> desiredVoters = Set.of("b:1", "c:1", "d:1");
    VoterPlan paused = plan("b:1", THREE, THREE, desiredVoters, Set.of("d:1"));
    assertEquals(new Step.RemoveVoter("a:1"), paused.next());
  }

  @Test
  void leavingLeaderTransfersLeadershipLast() {
    Set<String> desiredVoters = Set.of("c:1");
    assertEquals(new Step.RemoveVoter("b:1"), plan("a:1", THREE, THREE, desiredVoters).next());
    List<String> two = List.of("a:1", "c:1");
    assertEquals(new Step.TransferLeadership("c:1"), plan("a:1", two, two, desiredVoters).next());
    assertInstanceOf(Step.Wait.class, plan("a:1", two, List.of("a:1"), desiredVoters).next());
  }

  @Test
  void removalWaitsForQuorumOfRemainingVoters() {
    Set<String> desiredVoters = Set.of("b:1", "c:1");
    Step step = plan("b:1", THREE, List.of("a:1", "b:1"), desiredVoters).next();
    assertTrue(assertInstanceOf(Step.Wait.class, step).reason().contains("2 of the remaining 2"));
    assertEquals(
        new Step.RemoveVoter("a:1"),
        plan("b:1", THREE, List.of("b:1", "c:1"), desiredVoters).next());
  }

  /// Two voters are leaving and one of them is down. Removing the live one first would lose quorum.
  @Test
  void unreachableVoterIsRemovedFirst() {
    List<String> reachable = List.of("a:1", "c:1");
    assertEquals(new Step.RemoveVoter("b:1"), plan("c:1", THREE, reachable, Set.of("c:1")).next());
    assertEquals(new Step.RemoveVoter("b:1"), plan("a:1", THREE, reachable, Set.of("c:1")).next());
  }

  @Test
  void serverJoinsRootGroupFirstAndLeavesItLast() {
    Set<String> desiredVoters = Set.of("a:1", "b:1", "c:1", "d:1");
    VoterPlan data =
        new VoterPlan(
            "a:1",
            members(THREE, THREE),
            voting(desiredVoters),
            Set.copyOf(THREE),
            Set.of(),
            Set.of());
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
  void learnerIsRemovedBeforePromotion() {
    Members four = new Members(THREE, List.of("d:1"), THREE);
    Set<String> all = Set.of("a:1", "b:1", "c:1", "d:1");
    Desired withLearner = new Desired(Set.copyOf(THREE), Set.of("d:1"));
    assertEquals(new Step.AddLearner("d:1"), plan(members(THREE, THREE), withLearner, all).next());
    assertInstanceOf(Step.None.class, plan(members(THREE, THREE), withLearner, Set.of()).next());
    assertInstanceOf(Step.None.class, plan(four, withLearner, all).next());
    assertEquals(new Step.RemoveLearner("d:1"), plan(four, voting(all), all).next());
    assertEquals(new Step.AddVoter("d:1"), plan(members(THREE, THREE), voting(all), all).next());
    assertEquals(new Step.RemoveLearner("d:1"), plan(four, voting(Set.copyOf(THREE)), all).next());
  }

  @Test
  void voterIsRemovedBeforeBecomingLearner() {
    Desired desired = new Desired(Set.of("a:1", "b:1"), Set.of("c:1"));
    Set<String> all = Set.copyOf(THREE);
    assertEquals(new Step.RemoveVoter("c:1"), plan(members(THREE, THREE), desired, all).next());
    List<String> two = List.of("a:1", "b:1");
    assertEquals(new Step.AddLearner("c:1"), plan(members(two, two), desired, all).next());
  }

  private static VoterPlan plan(Members current, Desired desired, Set<String> admitted) {
    return new VoterPlan("a:1", current, desired, admitted, Set.of(), Set.of());
  }

  /// Servers randomly join, leave, crash and restart. A removal is requested only if the real
  /// command would accept it.
  @Test
  void randomChangesConvergeWithoutLosingQuorum() {
    long first = Long.getLong("seed", System.nanoTime());
    for (int run = 0; run < 300; run++) {
      long seed = first + run;
      assertDoesNotThrow(new Simulation(new Random(seed))::run, "-Dseed=" + seed);
    }
  }

  /// A minimal model of one Raft group.
  private static final class Simulation {
    private final Random random;
    private final Set<String> voters = new TreeSet<>(THREE);
    private final Set<String> learners = new TreeSet<>();
    private final Set<String> desiredVoters = new TreeSet<>(THREE);
    private final Set<String> desiredLearners = new TreeSet<>();
    private final Set<String> up = new TreeSet<>(THREE);
    private int lastServerId = 3;

    Simulation(Random random) {
      this.random = random;
    }

    void run() {
      for (int i = 0; i < 200; i++) {
        injectEvent();
        step();
      }
      up.addAll(voters);
      up.addAll(desiredVoters);
      for (int i = 0;
          i < 100 && !(voters.equals(desiredVoters) && learners.equals(desiredLearners));
          i++) {
        step();
      }
      assertEquals(desiredVoters, voters);
      assertEquals(desiredLearners, learners);
    }

    private void injectEvent() {
      switch (random.nextInt(7)) {
        case 0 -> {
          if (desiredVoters.size() < 7) {
            String fresh = "n" + ++lastServerId + ":1";
            desiredVoters.add(fresh);
            up.add(fresh);
          }
        }
        case 1 -> {
          String victim = pickRandom(desiredVoters);
          Set<String> rest = new HashSet<>(desiredVoters);
          rest.remove(victim);
          long reachable = rest.stream().filter(up::contains).filter(voters::contains).count();
          if (!rest.isEmpty() && reachable >= rest.size() / 2 + 1) {
            desiredVoters.remove(victim);
            if (random.nextBoolean()) {
              desiredLearners.add(victim);
            }
          }
        }
        case 3 -> {
          if (!desiredLearners.isEmpty()) {
            String promoted = pickRandom(desiredLearners);
            desiredLearners.remove(promoted);
            desiredVoters.add(promoted);
          }
        }
        case 2 -> {
          String victim = pickRandom(voters);
          Set<String> left = new HashSet<>(up);
          left.remove(victim);
          if (hasQuorum(left)) {
            up.remove(victim);
          }
        }
        default -> up.add(pickRandom(voters));
      }
    }

    private void step() {
      if (!hasQuorum(up)) {
        return; // no leader
      }
      List<String> candidates = voters.stream().filter(up::contains).toList();
      String leader = candidates.get(random.nextInt(candidates.size()));
      List<String> reachable = voters.stream().filter(up::contains).toList();
      Set<String> all = new TreeSet<>(desiredVoters);
      all.addAll(desiredLearners);
      Members current = new Members(List.copyOf(voters), List.copyOf(learners), reachable);
      Desired desired = new Desired(desiredVoters, desiredLearners);
      Step step = new VoterPlan(leader, current, desired, all, Set.of(), Set.of()).next();
      switch (step) {
        case Step.AddVoter add -> {
          assertTrue(desiredVoters.contains(add.address()) && !voters.contains(add.address()));
          assertTrue(!learners.contains(add.address()));
          if (up.contains(add.address())) {
            voters.add(add.address());
            assertTrue(hasQuorum(up), "voters " + voters + ", up " + up);
          }
        }
        case Step.RemoveVoter remove -> {
          assertTrue(
              voters.contains(remove.address()) && !desiredVoters.contains(remove.address()));
          assertTrue(!remove.address().equals(leader));
          voters.remove(remove.address());
          assertTrue(hasQuorum(up), "voters " + voters + ", up " + up);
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

    private boolean hasQuorum(Set<String> servers) {
      return voters.stream().filter(servers::contains).count() >= voters.size() / 2 + 1;
    }

    private String pickRandom(Set<String> from) {
      return List.copyOf(from).get(random.nextInt(from.size()));
    }
  }

  @Test
  void groupDoesNotShrinkWhileVotersAreReplaced() {
    Desired desired = new Desired(Set.of("b:1", "c:1", "d:1"), Set.of("a:1"));
    VoterPlan plan =
        new VoterPlan(
            "b:1", members(THREE, THREE), desired, desired.voters(), Set.of(), Set.of("d:1"));
    assertInstanceOf(Step.Wait.class, plan.next());
  }

  @Test
  void learnerIsRetainedWhileVoterInAnotherGroup() {
    Members current = new Members(THREE, List.of("d:1"), THREE);
    Desired desired = voting(Set.copyOf(THREE));
    assertInstanceOf(
        Step.None.class,
        new VoterPlan("a:1", current, desired, desired.voters(), Set.of("d:1"), Set.of()).next());
  }
}
