package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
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
/// @param steps one or more commands with the same effect that return an inode ID, without range
///   deletions or deferred side effects
public record CommandSequence(int namespace, List<ClientCommand> steps) implements ClientCommand {
  public static final int MAX_STEPS = 256;

  public CommandSequence {
    steps = List.copyOf(steps);
    // The sequence is authorized as a whole, so no step may hide behind another one's effect.
    if (steps.stream().map(step -> step.properties().effect()).distinct().count() != 1) {
      throw new IllegalArgumentException("a sequence needs steps that all have the same effect");
    }
  }

  /// Each step has its own writing session.
  @Override
  public CommandProperties properties() {
    boolean frees = steps.stream().allMatch(step -> step.properties().space() == SpaceUse.FREES);
    return new CommandProperties(
        steps.getFirst().properties().effect(),
        frees ? SpaceUse.FREES : SpaceUse.USES,
        WritingSession.NONE);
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
