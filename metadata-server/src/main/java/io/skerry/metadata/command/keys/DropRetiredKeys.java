package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Forgets the former keys of a namespace, under which no file key is any more. Outcome: how many.
///
/// @param version of the key that wraps every file key now
public record DropRetiredKeys(int namespace, int version) implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    long dropped = 0;
    for (RetiredKey key : state.scan(RetiredKey.of(namespace), Integer.MAX_VALUE)) {
      if (key.version() < version && !key.destroyed()) {
        state.delete(key.key());
        dropped++;
      }
    }
    return Outcome.done(dropped);
  }
}
