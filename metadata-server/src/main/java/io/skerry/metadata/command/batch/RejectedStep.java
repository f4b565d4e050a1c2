package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ErrorCode;

/// Takes the place of an invalid file change in a [CommandSequence]. Its rejection is stored with
/// the outcome of the sequence, so that a retry gets the same result.
public record RejectedStep(ErrorCode code, String message) implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) {
    return Outcome.rejected(code, message);
  }
}
