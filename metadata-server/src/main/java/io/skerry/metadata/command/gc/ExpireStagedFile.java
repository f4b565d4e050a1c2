package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Deletes a staged file if it is still expired.
///
/// @param cutoffNanos see [StagedFiles#isExpired]
public record ExpireStagedFile(long nowNanos, RowKey<StagedInode> key, long cutoffNanos)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state
        .get(key)
        .filter(row -> StagedFiles.isExpired(state, row, cutoffNanos))
        .ifPresent(row -> StagedFiles.discard(state, row, nowNanos));
    return Outcome.done();
  }
}
