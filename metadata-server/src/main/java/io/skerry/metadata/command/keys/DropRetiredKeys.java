package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Deletes retired namespace keys that no longer wrap any file key. Outcome: the number deleted.
///
/// @param version the key version that now wraps all file keys
public record DropRetiredKeys(int namespace, int version) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    long dropped = 0;
    for (RetiredKey key : state.scanAll(RetiredKey.of(namespace))) {
      if (key.version() < version && !key.isDestroyed()) {
        state.delete(key.key());
        dropped++;
      }
    }
    return Outcome.done(dropped);
  }
}
