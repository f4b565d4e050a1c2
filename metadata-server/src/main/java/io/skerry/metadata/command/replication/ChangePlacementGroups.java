package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Applies the membership changes proposed by the planner. Skips changes that are based on a stale
/// epoch or contain an invalid state transition; the next plan corrects them. Outcome: the IDs of
/// the changed placement groups.
///
/// @param changed the new memberships, each one epoch after the one it was planned from
public record ChangePlacementGroups(List<PlacementGroup> changed) implements Command {
  public ChangePlacementGroups {
    changed = List.copyOf(changed);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    List<Long> ids =
        changed.stream()
            .filter(next -> isValidChange(state, next))
            .peek(state::put)
            .map(next -> (long) next.id())
            .toList();
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }

  private static boolean isValidChange(Overlay state, PlacementGroup next) {
    Optional<PlacementGroup> current = state.get(PlacementGroup.key(next.id()));
    return current.isPresent()
        && current.get().epoch() + 1 == next.epoch()
        && current.get().replicas() == next.replicas()
        && current.get().stripe() == next.stripe()
        && current.get().sites().equals(next.sites())
        && current.get().stripeConstraint().equals(next.stripeConstraint())
        && new TreeSet<>(next.nodes()).size() == next.members().size()
        && next.members().stream()
            .allMatch(member -> isValidTransition(state, current.get(), member))
        && current.get().members().stream().allMatch(member -> isRetainedOrSurplus(next, member));
  }

  private static boolean isValidTransition(Overlay state, PlacementGroup group, Member next) {
    Optional<Member> current = group.member(next.node());
    if (current.isEmpty()) {
      return next.state() == State.BACKFILLING
          && state
              .get(Node.key(next.node()))
              .filter(node -> node.acceptsData() && group.sites().allows(node.location().site()))
              .isPresent();
    }
    if (current.get().equals(next)) {
      return true;
    }
    return switch (next.state()) {
      case FULL -> current.get().state() == State.BACKFILLING;
      case BACKFILLING -> !current.get().acceptsWrites();
      case LEAVING -> current.get().acceptsWrites();
      case MOVING -> current.get().state() == State.FULL;
      case SURPLUS ->
          current.get().state() == State.LEAVING || current.get().state() == State.MOVING;
    };
  }

  /// Only surplus members may be dropped.
  private static boolean isRetainedOrSurplus(PlacementGroup next, Member member) {
    return member.state() == State.SURPLUS || next.member(member.node()).isPresent();
  }
}
