package io.skerry.metadata.command.backup;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Stops retaining data for a backup, on request or at its expiry.
///
/// @param confirmed whether to release even the last complete backup
public record ReleaseBackup(Caller caller, long id, boolean confirmed)
    implements ClientCommand.FreeingAdministration {
  /// Creates a command without a confirmation.
  public ReleaseBackup(Caller caller, long id) {
    this(caller, id, /* confirmed= */ false);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Backup backup =
        state
            .get(Backup.key(id))
            .orElseThrow(
                () -> notFound("Backup " + id + " is not retained; see skerry backup list"));
    if (!confirmed && backup.isLastAmong(state.scanAll(Backup.all()))) {
      throw new RejectedException(
          ErrorCode.UNCONFIRMED,
          "this permanently deletes backup " + id + ", its store's last complete backup");
    }
    state.delete(Backup.key(id));
    MapVersions.bump(state);
    return Outcome.done(id);
  }
}
