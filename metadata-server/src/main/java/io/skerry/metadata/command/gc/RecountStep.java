package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Recount;
import io.skerry.metadata.rules.quota.RecountWalk;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Counts some more of a large directory that has got its first quota. Outcome: 1 if there is more
/// to do, otherwise 0.
///
/// @param rowsMax inodes and extents to look at, about
public record RecountStep(int namespace, int rowsMax) implements Command {

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    List<Recount> next = state.scan(Recount.of(namespace), rowsMax);
    if (next.isEmpty()) {
      state.delete(Counter.key(Counter.Kind.RECOUNTED, namespace));
      return Outcome.done(0L);
    }
    RecountWalk walk =
        new RecountWalk(state, RecountWalk.scannedDirectory(state, namespace), rowsMax);
    for (Recount row : next) {
      state.delete(row.key());
      if (!walk.resume(row)) {
        break;
      }
    }
    return Outcome.done(1L);
  }
}
