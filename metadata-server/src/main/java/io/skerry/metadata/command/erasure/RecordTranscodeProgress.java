package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Records the bytes left to transcode; 0 completes the transcode. Outcome: 1, or 0 if the
/// transcode was stopped or the scheme has changed.
public record RecordTranscodeProgress(Transcode transcode, long bytesLeft) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    if (transcode.bytesLeft(state) == 0 || !transcode.isCurrent(state)) {
      return Outcome.done(0L);
    }
    transcode.setBytesLeft(state, bytesLeft);
    return Outcome.done(1L);
  }
}
