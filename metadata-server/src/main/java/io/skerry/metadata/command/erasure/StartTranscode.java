package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Has workers write anew what lies in fragments of former codings. Outcome: how many bytes that
/// are at most.
public record StartTranscode(Caller caller, Transcode transcode) implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (!transcode.present(state)) {
      // By the former coding there would be nothing to do, and the order would end unnoticed.
      throw new RejectedException(
          ErrorCode.RETRY, "the coding is still on its way to the group of the namespace");
    }
    long coded =
        state
            .get(Counter.key(Counter.Kind.CODED_BYTES, transcode.namespace()))
            .map(Counter::last)
            .orElse(0L);
    transcode.leave(state, coded);
    return Outcome.done(coded);
  }
}
