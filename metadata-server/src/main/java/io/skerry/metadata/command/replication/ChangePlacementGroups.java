package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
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
  public Outcome decide(Overlay state) throws RejectedException {
    List<Long> ids =
        changed.stream()
            .filter(next -> fits(state, next))
            .peek(state::put)
            .map(next -> (long) next.id())
            .toList();
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }

  private static boolean fits(Overlay state, PlacementGroup next) {
    Optional<PlacementGroup> known = state.get(PlacementGroup.key(next.id()));
    return known.isPresent()
        && known.get().epoch() + 1 == next.epoch()
        && known.get().replicas() == next.replicas()
        && known.get().stripe() == next.stripe()
        && known.get().sites().equals(next.sites())
        && known.get().bound().equals(next.bound())
        && new TreeSet<>(next.nodes()).size() == next.members().size()
        && next.members().stream().allMatch(member -> mayBecome(state, known.get(), member))
        && known.get().members().stream().allMatch(member -> mayGo(next, member));
  }

  private static boolean mayBecome(Overlay state, PlacementGroup group, Member next) {
    Optional<Member> known = group.member(next.node());
    if (known.isEmpty()) {
      return next.state() == State.FILLING
          && state
              .get(Node.key(next.node()))
              .filter(node -> node.takesData() && group.sites().allows(node.place().site()))
              .isPresent();
    }
    if (known.get().equals(next)) {
      return true;
    }
    return switch (next.state()) {
      case FULL -> known.get().state() == State.FILLING;
      case FILLING -> !known.get().writes();
      case LEAVING -> known.get().writes();
      case MOVING -> known.get().state() == State.FULL;
      case SURPLUS -> known.get().state() == State.LEAVING || known.get().state() == State.MOVING;
    };
  }

  /// Only surplus members may be dropped.
  private static boolean mayGo(PlacementGroup next, Member member) {
    return member.state() == State.SURPLUS || next.member(member.node()).isPresent();
  }
}
