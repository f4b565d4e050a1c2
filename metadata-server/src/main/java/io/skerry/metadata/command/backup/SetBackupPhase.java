package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// Moves an unfinished backup to an external store between uploading and scanning. Does nothing if
/// the backup has been completed or released.
public record SetBackupPhase(long id, Backup.Phase phase) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Optional<Backup> backup = state.get(Backup.key(id)).filter(Backup::isUnfinishedInStore);
    if (backup.isPresent()) {
      state.put(backup.get().withPhase(phase));
      MapVersions.bump(state);
    }
    return Outcome.done();
  }
}
