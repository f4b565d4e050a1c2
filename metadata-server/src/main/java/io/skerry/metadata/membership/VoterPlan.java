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
    Members now,
    Wish wish,
    Set<String> admitted,
    Set<String> kept,
    Set<String> paused) {
  VoterPlan {
    admitted = Set.copyOf(admitted);
    kept = Set.copyOf(kept);
    paused = Set.copyOf(paused);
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
  record Wish(Set<String> voters, Set<String> learners) {
    Wish {
      voters = Set.copyOf(voters);
      learners = Set.copyOf(learners);
    }
  }

  /// One reconciliation step.
  sealed interface Step {
    /// Adds a voter once it has caught up.
    record Add(String address) implements Step {}

    record Remove(String address) implements Step {}

    record Teach(String address) implements Step {}

    /// Removes a learner. Also precedes a promotion, because a server cannot have both roles.
    record Dismiss(String address) implements Step {}

    /// Transfers leadership because the leader itself must be removed.
    record HandOver(String address) implements Step {}

    /// No change is needed.
    record Rest() implements Step {}

    /// A change is needed but is not possible yet.
    record Wait(String reason) implements Step {}
  }

  Step next() {
    return first(now.learners(), this::mayStopLearning)
        .<Step>map(Step.Dismiss::new)
        .or(() -> first(wish.voters(), this::mayEnter).map(Step.Add::new))
        .or(() -> first(wish.learners(), this::mayEnter).map(Step.Teach::new))
        .orElseGet(this::takeOut);
  }

  private Optional<String> first(Collection<String> from, Predicate<String> which) {
    return from.stream()
        .filter(address -> which.test(address) && !paused.contains(address))
        .sorted()
        .findFirst();
  }

  private boolean mayStopLearning(String address) {
    return wish.voters().contains(address)
        || (!wish.learners().contains(address) && !kept.contains(address));
  }

  private boolean mayEnter(String address) {
    return !now.has(address) && admitted.contains(address);
  }

  private Step takeOut() {
    List<String> leaving =
        now.voters().stream()
            .filter(voter -> !wish.voters().contains(voter) && !kept.contains(voter))
            .sorted()
            .toList();
    if (leaving.isEmpty()) {
      return new Step.Rest();
    }
    List<String> staying = now.voters().stream().filter(wish.voters()::contains).toList();
    if (staying.isEmpty()) {
      return new Step.Wait("none of the desired voters is a voter yet");
    }
    List<Step> removals =
        leaving.stream()
            .filter(address -> !address.equals(self))
            // remove unreachable voters first, since they block other removals
            .sorted(Comparator.comparing(now.reachable()::contains))
            .map(this::removal)
            .toList();
    return removals.stream()
        .filter(Step.Remove.class::isInstance)
        .findFirst()
        .or(() -> removals.stream().findFirst())
        .orElseGet(() -> handOver(staying));
  }

  private Step removal(String address) {
    if (paused.contains(address)) {
      return new Step.Wait("removal of " + address + " failed recently");
    }
    // A live voter that is being demoted keeps its vote until a replacement has been added.
    if (wish.learners().contains(address)
        && now.reachable().contains(address)
        && now.voters().size() <= wish.voters().size()) {
      return new Step.Wait("no voter has replaced " + address + " yet");
    }
    List<String> rest = now.voters().stream().filter(voter -> !voter.equals(address)).toList();
    long answering = rest.stream().filter(now.reachable()::contains).count();
    int needed = rest.size() / 2 + 1;
    return answering >= needed
        ? new Step.Remove(address)
        : new Step.Wait(
            "removing %s requires %d of the remaining %d voters to be reachable, but only %d are"
                .formatted(address, needed, rest.size(), answering));
  }

  private Step handOver(List<String> staying) {
    return first(staying, now.reachable()::contains)
        .<Step>map(Step.HandOver::new)
        .orElseGet(() -> new Step.Wait("none of the remaining voters can take over leadership"));
  }
}
