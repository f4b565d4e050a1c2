package io.skerry.metadata.command.rollback;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Notes in a data group that an external store proves a rollback. The root group's leader reads
/// this from its local replica and submits [RecordRollback].
public record RecordStoreRollback(long provedMillis) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    if (provedMillis > state.counter(Counter.Kind.STORE_ROLLBACK, 0)) {
      state.put(new Counter(Counter.Kind.STORE_ROLLBACK, 0, provedMillis));
    }
    return Outcome.done();
  }
}
