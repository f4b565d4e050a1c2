package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Closes stripes whose scheme no namespace uses, and reopens those that are in use again (ADR
/// 0019).
public record ReconcileStripes() implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    List<PlacementGroup> changed =
        Stripes.reconcile(state.scanAll(PlacementGroup.all()), state.scanAll(Namespace.all()));
    changed.forEach(state::put);
    if (!changed.isEmpty()) {
      MapVersions.bump(state);
    }
    return Outcome.done();
  }
}
