package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// A count has found so much left to recode; 0 bytes end the order. Outcome: 1, or 0 if the order
/// was stopped or the coding has changed meanwhile.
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
