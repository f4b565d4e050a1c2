package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Limits the overlap of the running MAC secret rotation, if there is one.
public record ShortenMacOverlap(Caller caller, long overlapMillis)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    MacRotation rotation = MacSecrets.rotation(state);
    if (rotation.isRunning() && overlapMillis < rotation.overlapMillis()) {
      state.put(
          new MacRotation(
              rotation.phase(),
              rotation.sinceMillis(),
              overlapMillis,
              rotation.successionProofs()));
    }
    return Outcome.done();
  }
}
