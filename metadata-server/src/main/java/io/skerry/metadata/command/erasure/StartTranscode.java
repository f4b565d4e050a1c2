package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Starts rewriting the data that uses a previous erasure scheme. Outcome: an upper bound on the
/// bytes to rewrite.
public record StartTranscode(Caller caller, Transcode transcode)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (!transcode.isCurrent(state)) {
      // Under the old scheme there would be nothing to do, and the transcode would silently
      // complete.
      throw new RejectedException(
          ErrorCode.RETRY,
          "the namespace's metadata group has not received the new erasure scheme yet");
    }
    long erasureCodedBytes = state.counter(Counter.Kind.ERASURE_CODED_BYTES, transcode.namespace());
    transcode.setBytesLeft(state, erasureCodedBytes);
    return Outcome.done(erasureCodedBytes);
  }
}
