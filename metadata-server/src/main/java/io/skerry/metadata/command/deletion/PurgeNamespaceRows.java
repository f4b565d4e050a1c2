package io.skerry.metadata.command.deletion;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Deletes rows of a deleted namespace that garbage collection does not reach. Idempotent.
public record PurgeNamespaceRows(long nowNanos, List<RowKey<?>> keys) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    for (RowKey<?> key : keys) {
      if (state.get(key).orElse(null) instanceof StagedInode staged) {
        new Inodes(state, nowNanos).detach(state.get(staged.inodeKey()).orElseThrow());
      }
      state.delete(key);
    }
    return Outcome.done();
  }
}
