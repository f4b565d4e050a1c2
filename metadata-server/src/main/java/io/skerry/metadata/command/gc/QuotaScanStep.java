package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.QuotaScan;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Advances the initial usage scan of a new directory quota. Outcome: 1 if work remains, otherwise
/// 0.
///
/// @param maxRows approximate limit on the inodes and extents read
public record QuotaScanStep(int namespace, int maxRows) implements Command {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    List<QuotaScan> next = state.scan(QuotaScan.of(namespace), maxRows);
    if (next.isEmpty()) {
      state.delete(Counter.key(Counter.Kind.QUOTA_SCAN_DIRECTORY, namespace));
      return Outcome.done(0L);
    }
    QuotaScanWalk walk =
        new QuotaScanWalk(state, QuotaScanWalk.scannedDirectory(state, namespace), maxRows);
    for (QuotaScan row : next) {
      state.delete(row.key());
      if (!walk.resume(row)) {
        break;
      }
    }
    return Outcome.done(1L);
  }
}
