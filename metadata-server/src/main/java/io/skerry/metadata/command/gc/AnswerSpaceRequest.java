package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.rules.chunk.StoragePressure;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Ends a user's request for space.
///
/// @param exhausted whether the user's writes are to fail instead of requesting again
public record AnswerSpaceRequest(int uid, boolean exhausted) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    if (exhausted) {
      state.put(new Counter(Counter.Kind.SPACE_REQUEST, uid, StoragePressure.EXHAUSTED));
    } else {
      state.delete(Counter.key(Counter.Kind.SPACE_REQUEST, uid));
    }
    return Outcome.done();
  }
}
