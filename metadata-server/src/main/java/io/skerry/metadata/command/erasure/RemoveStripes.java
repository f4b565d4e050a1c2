package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Removes closed, empty stripes (ADR 0019). Skips a stripe that has changed since it was found
/// empty, because it may have been reopened. Outcome: the IDs of the removed stripes.
///
/// @param stripes the placement groups of each stripe, as every data group had imported them before
///   the chunks were counted
public record RemoveStripes(List<List<PlacementGroup>> stripes) implements Command {
  public RemoveStripes {
    stripes = stripes.stream().map(List::copyOf).toList();
  }

  @Override
  public Outcome execute(Overlay state) {
    List<Long> ids = new ArrayList<>();
    for (List<PlacementGroup> stripe : stripes) {
      if (stripe.stream()
          .allMatch(it -> it.closed() && state.get(it.key()).equals(Optional.of(it)))) {
        stripe.forEach(group -> state.put(group.asTombstone()));
        ids.add((long) stripe.getFirst().id());
      }
    }
    if (!ids.isEmpty()) {
      MapVersions.bump(state);
    }
    return new Outcome.Done(ids, List.of());
  }
}
