package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Records the bytes left to transcode; 0 completes the transcode. Outcome: 1, or 0 if the
/// transcode was stopped or the scheme has changed.
public record RecordTranscodeProgress(Transcode counted, long bytesLeft) implements Command {
  @Override
  public Outcome decide(Overlay state) {
    if (counted.bytesLeft(state) == 0 || !counted.present(state)) {
      return Outcome.done(0L);
    }
    counted.leave(state, bytesLeft);
    return Outcome.done(1L);
  }
}
