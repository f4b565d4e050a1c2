package io.skerry.metadata.membership;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The next step that brings the members of one group to what is wanted: one server at a time, and
/// none that the group would not survive.
///
/// @param self address of the leader, who plans
/// @param now who is what
/// @param wish who shall be what
/// @param admitted those who may enter this group now
/// @param kept members that are not wanted but must stay for now
/// @param paused whom a step was tried with a moment ago, in vain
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

  /// The group as it is, by addresses.
  ///
  /// @param learners those that follow without a vote
  /// @param reachable voters that answer the leader, itself among them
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

  /// The group as it shall be.
  record Wish(Set<String> voters, Set<String> learners) {
    Wish {
      voters = Set.copyOf(voters);
      learners = Set.copyOf(learners);
    }
  }

  /// What to do with whom.
  sealed interface Step {
    /// To be made a voter once it has everything.
    record Add(String address) implements Step {}

    /// To vote no more.
    record Remove(String address) implements Step {}

    /// To follow without a vote.
    record Teach(String address) implements Step {}

    /// To follow no more, or to vote next: nobody is both at once.
    record Dismiss(String address) implements Step {}

    /// To lead instead, since the leader itself has to go.
    record HandOver(String address) implements Step {}

    /// Nothing is to be done.
    record Rest() implements Step {}

    /// Something is to be done, but not now.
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
      return new Step.Wait("no server that shall stay votes yet");
    }
    List<Step> removals =
        leaving.stream()
            .filter(address -> !address.equals(self))
            // the dead are in the way of others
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
      return new Step.Wait("taking out " + address + " has just failed");
    }
    // One who stays in the cluster keeps his vote until there is somebody in his place.
    if (wish.learners().contains(address)
        && now.reachable().contains(address)
        && now.voters().size() <= wish.voters().size()) {
      return new Step.Wait("nobody votes in the place of " + address + " yet");
    }
    List<String> rest = now.voters().stream().filter(voter -> !voter.equals(address)).toList();
    long answering = rest.stream().filter(now.reachable()::contains).count();
    int needed = rest.size() / 2 + 1;
    return answering >= needed
        ? new Step.Remove(address)
        : new Step.Wait(
            "without %s %d of %d voters must answer, and %d do"
                .formatted(address, needed, rest.size(), answering));
  }

  private Step handOver(List<String> staying) {
    return first(staying, now.reachable()::contains)
        .<Step>map(Step.HandOver::new)
        .orElseGet(() -> new Step.Wait("nobody who shall stay can lead now"));
  }
}
