package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Commands that share one request number and outcome row. Each step is atomic, fails alone, and is
/// accounted and reported to the change feed as if it had been submitted by itself. Execution may
/// stop after any step. Outcome: for each executed step, its inode ID or its negated error number.
///
/// @param steps commands that return an inode ID, without range deletions or deferred side effects
public record CommandSequence(int namespace, List<Command> steps) implements Command {
  public static final int MAX_STEPS = 256;

  public CommandSequence {
    steps = List.copyOf(steps);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    throw RejectedException.invalid("A command sequence requires a request number");
  }

  /// Splits the outcome of a sequence into those of its executed steps.
  public static List<Outcome> stepOutcomes(Outcome.Done outcome) {
    Iterator<String> errors = outcome.stepErrors().iterator();
    List<Outcome> steps = new ArrayList<>();
    for (long id : outcome.ids()) {
      steps.add(
          id > 0
              ? Outcome.done(id)
              : Outcome.rejected(ErrorCode.ofNumber((int) -id), errors.next()));
    }
    return steps;
  }
}
