package io.skerry.metadata.command.staging;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Deletes a staged file, unless it is no longer staged or a later writer has resumed it.
public record DiscardStagedFile(long nowNanos, StagedTarget staged) implements StagingCommand {
  @Override
  public int namespace() {
    return staged.destination().namespace();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.AUXILIARY_CHANGE, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) {
    state
        .get(staged.key())
        .filter(row -> row.firstVersion() <= staged.version())
        .filter(row -> staged.isInScope(state, state.get(row.inodeKey()).orElseThrow()))
        .ifPresent(row -> StagedFiles.discard(state, row, nowNanos));
    return Outcome.done();
  }
}
