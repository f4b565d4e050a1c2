package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Completes a scheduled metadata backup and, in the same change, releases those that it
/// supersedes.
///
/// @param location `SERVER:PATH` of the verified, durable file
public record CompleteScheduledBackup(long id, long untilMillis, String location)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Outcome outcome = new CompleteBackup(Caller.SERVICE, id, untilMillis).execute(state);
    Backup backup = state.get(Backup.key(id)).orElseThrow().withLocation(location);
    state.put(backup);
    releaseSuperseded(state, backup);
    return outcome;
  }

  /// A backup without file data never supersedes one with file data, and none supersedes the last
  /// one in another store.
  static void releaseSuperseded(Overlay state, Backup newest) {
    long keep = state.counter(Counter.Kind.BACKUP_KEEP, 0);
    if (keep > 0) { // the schedule may have been removed during the backup
      List<Backup> superseded =
          state.scanAll(Backup.all()).reversed().stream()
              .filter(Backup::isScheduled)
              .filter(it -> newest.store() != 0 || it.store() == 0)
              .skip(keep)
              .toList();
      for (Backup old : superseded.reversed()) {
        if (!old.isLastAmong(state.scanAll(Backup.all()))) {
          state.delete(old.key());
        }
      }
    }
  }
}
