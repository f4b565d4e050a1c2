package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Records whether writers that find the storage nodes full should wait for evicted history to be
/// deleted.
public record MarkReclaimingSpace(boolean reclaiming) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state.put(new Counter(Counter.Kind.RECLAIMING_SPACE, 0, reclaiming ? 1 : 0));
    return Outcome.done();
  }
}
