package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Cancels a transcode, leaving the remaining data in its old scheme. Outcome: the bytes left at
/// the last count.
public record StopTranscode(Caller caller, Transcode transcode)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    long left = transcode.bytesLeft(state);
    if (left != 0) {
      transcode.setBytesLeft(state, 0);
    }
    return Outcome.done(left);
  }
}
