package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Starts a backup, which prevents the deletion of chunks that it may reference. Outcome: the
/// backup ID.
///
/// @param untilMillis expiry time if the backup is never completed
public record BeginBackup(long nowMillis, Caller caller, long untilMillis)
    implements ClientCommand.Administration {
  /// Limited because every chunk deletion checks all backups.
  static final int MAX_BACKUPS = 100;

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    long id = nextId(state);
    state.put(new Backup(id, nowMillis, untilMillis, caller.principal(), false));
    MapVersions.bump(state);
    return Outcome.done(id);
  }

  static long nextId(Overlay state) throws RejectedException {
    if (state.scan(Backup.all(), MAX_BACKUPS).size() == MAX_BACKUPS) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          "The limit of "
              + MAX_BACKUPS
              + " retained backups has been reached; release some: skerry backup list, skerry"
              + " backup release ID");
    }
    return state.next(Counter.Kind.BACKUP, 0);
  }
}
