package io.skerry.metadata.command;

import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// A metadata mutation. A command reads the state, writes its changes to an overlay and returns an
/// outcome. It uses no clock, randomness or I/O: the time, random values, wrapped keys and the
/// caller are passed in. Only the leader executes commands; Raft replicates the resulting changes.
///
/// The overlay of a rejected command is discarded. In the documentation of a command, "Outcome:"
/// lists the values of {@link Outcome.Done}.
@FunctionalInterface
public interface Command {
  /// Executes the command against `state`.
  ///
  /// @throws RejectedException if the command is rejected; the caller must then discard the overlay
  Outcome execute(Overlay state) throws RejectedException;

  /// Like {@link #execute}, but returns a rejection as an outcome.
  default Outcome apply(Overlay state) {
    try {
      return execute(state);
    } catch (RejectedException e) {
      return e.outcome();
    }
  }
}
