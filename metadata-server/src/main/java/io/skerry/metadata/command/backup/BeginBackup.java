package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// A backup is about to be read: from now on nothing is deleted that it may know. Outcome: its id.
///
/// @param untilMillis when it ends if it is not completed
public record BeginBackup(long nowMillis, Caller caller, long untilMillis) implements Command {
  /// Backups at one time. Each death of a chunk looks at all of them.
  static final int MAX_BACKUPS = 100;

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (state.scan(Backup.all(), MAX_BACKUPS).size() == MAX_BACKUPS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          "Data is held for "
              + MAX_BACKUPS
              + " backups already; release some: skerry backup list, skerry backup release ID");
    }
    long id = state.next(Counter.Kind.BACKUP, 0);
    state.put(new Backup(id, nowMillis, untilMillis, caller.principal(), false));
    MapVersions.bump(state);
    return Outcome.done(id);
  }
}
