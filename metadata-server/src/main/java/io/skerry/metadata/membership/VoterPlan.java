package io.skerry.metadata.membership;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Computes the next step from a Raft group's current membership toward the desired one. Changes
/// one server at a time and never breaks the quorum.
///
/// @param self address of the leader
/// @param admitted servers that may join this group now
/// @param pinned members that are not desired but must stay for now
/// @param backedOff servers for which a step recently failed
record VoterPlan(
    String self,
    Members current,
    Desired desired,
    Set<String> admitted,
    Set<String> pinned,
    Set<String> backedOff) {
  VoterPlan {
    admitted = Set.copyOf(admitted);
    pinned = Set.copyOf(pinned);
    backedOff = Set.copyOf(backedOff);
  }

  /// The current membership, by address.
  ///
  /// @param reachable voters that respond to the leader, including the leader itself
  record Members(List<String> voters, List<String> learners, List<String> reachable) {
    Members {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
      reachable = List.copyOf(reachable);
    }

    boolean has(String address) {
      return voters.contains(address) || learners.contains(address);
    }
  }

  /// The desired membership, by address.
  record Desired(Set<String> voters, Set<String> learners) {
    Desired {
      voters = Set.copyOf(voters);
      learners = Set.copyOf(learners);
    }
  }

  /// One reconciliation step.
  sealed interface Step {
    /// Adds a voter once it has caught up.
    record AddVoter(String address) implements Step {}

    record RemoveVoter(String address) implements Step {}

    record AddLearner(String address) implements Step {}

    /// Removes a learner. Also precedes a promotion, because a server cannot have both roles.
    record RemoveLearner(String address) implements Step {}

    /// Transfers leadership because the leader itself must be removed.
    record TransferLeadership(String address) implements Step {}

    /// No change is needed.
    record None() implements Step {}

    /// A change is needed but is not possible yet.
    record Wait(String reason) implements Step {}
  }

  Step next() {
    return first(current.learners(), this::canRemoveLearner)
        .<Step>map(Step.RemoveLearner::new)
        .or(() -> first(desired.voters(), this::canJoin).map(Step.AddVoter::new))
        .or(() -> first(desired.learners(), this::canJoin).map(Step.AddLearner::new))
        .orElseGet(this::nextVoterRemoval);
  }

  private Optional<String> first(Collection<String> addresses, Predicate<String> filter) {
    return addresses.stream()
        .filter(address -> filter.test(address) && !backedOff.contains(address))
        .sorted()
        .findFirst();
  }

  private boolean canRemoveLearner(String address) {
    return desired.voters().contains(address)
        || (!desired.learners().contains(address) && !pinned.contains(address));
  }

  private boolean canJoin(String address) {
    return !current.has(address) && admitted.contains(address);
  }

  private Step nextVoterRemoval() {
    List<String> leaving =
        current.voters().stream()
            .filter(voter -> !desired.voters().contains(voter) && !pinned.contains(voter))
            .sorted()
            .toList();
    if (leaving.isEmpty()) {
      return new Step.None();
    }
    List<String> staying = current.voters().stream().filter(desired.voters()::contains).toList();
    if (staying.isEmpty()) {
      return new Step.Wait("none of the desired voters is a voter yet");
    }
    List<Step> removals =
        leaving.stream()
            .filter(address -> !address.equals(self))
            // remove unreachable voters first, since they block other removals
            .sorted(Comparator.comparing(current.reachable()::contains))
            .map(this::removal)
            .toList();
    return removals.stream()
        .filter(Step.RemoveVoter.class::isInstance)
        .findFirst()
        .or(() -> removals.stream().findFirst())
        .orElseGet(() -> transferLeadership(staying));
  }

  private Step removal(String address) {
    if (backedOff.contains(address)) {
      return new Step.Wait("removal of " + address + " failed recently");
    }
    // A live voter that is being demoted keeps its vote until a replacement has been added.
    if (desired.learners().contains(address)
        && current.reachable().contains(address)
        && current.voters().size() <= desired.voters().size()) {
      return new Step.Wait("no voter has replaced " + address + " yet");
    }
    List<String> remaining =
        current.voters().stream().filter(voter -> !voter.equals(address)).toList();
    long reachableCount = remaining.stream().filter(current.reachable()::contains).count();
    int quorum = remaining.size() / 2 + 1;
    return reachableCount >= quorum
        ? new Step.RemoveVoter(address)
        : new Step.Wait(
            "removing %s requires %d of the remaining %d voters to be reachable, but only %d are"
                .formatted(address, quorum, remaining.size(), reachableCount));
  }

  private Step transferLeadership(List<String> staying) {
    return first(staying, current.reachable()::contains)
        .<Step>map(Step.TransferLeadership::new)
        .orElseGet(() -> new Step.Wait("none of the remaining voters can take over leadership"));
  }
}
