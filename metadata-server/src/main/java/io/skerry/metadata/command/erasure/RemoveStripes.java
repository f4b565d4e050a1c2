package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lets the nodes of closed stripes go (ADR 0144). One that has changed since it was found empty is
/// passed over: it may have been open meanwhile. Outcome: ids of the stripes that were dissolved.
///
/// @param stripes all groups of each, as every data group had them before its chunks were counted
public record RemoveStripes(List<List<PlacementGroup>> stripes) implements Command {
  public RemoveStripes {
    stripes = stripes.stream().map(List::copyOf).toList();
  }

  @Override
  public Outcome decide(Overlay state) {
    List<Long> ids = new ArrayList<>();
    for (List<PlacementGroup> stripe : stripes) {
      if (stripe.stream()
          .allMatch(it -> it.closed() && state.get(it.key()).equals(Optional.of(it)))) {
        stripe.forEach(group -> state.put(group.asDissolved()));
        ids.add((long) stripe.getFirst().stripe());
      }
    }
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }
}
