package io.skerry.metadata.command.rollback;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.List;

/// Records that an external store has a backup of a state that a rollback discarded. Later backups
/// get higher IDs, and an unfinished one with the same ID is released, so that none replaces it.
public record RecordLostBackup(long nowMillis, int store, long id, long createdMillis)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    if (isReissued(state)) {
      state.delete(Backup.key(id));
      MapVersions.bump(state);
    }
    return rollback().execute(state);
  }

  /// Returns whether the command would change anything.
  public boolean isNew(StateReader state) {
    return isReissued(state) || rollback().isNew(state);
  }

  private boolean isReissued(StateReader state) {
    return state
        .get(Backup.key(id))
        .filter(it -> it.store() == store && !it.complete())
        .isPresent();
  }

  private RecordRollback rollback() {
    return new RecordRollback(
        nowMillis,
        "an external store has newer backups, which an acknowledgement deletes",
        createdMillis,
        RecordRollback.Loss.SUPPLIED,
        List.of(new Counter(Counter.Kind.BACKUP, 0, id)));
  }
}
