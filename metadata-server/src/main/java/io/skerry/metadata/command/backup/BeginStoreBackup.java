package io.skerry.metadata.command.backup;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.rules.cluster.BackupSites;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.Optional;

/// Starts a backup of all metadata and file data to an external store. If a backup of the same
/// kind, manual or scheduled, is still uploading to that store, the request joins it instead.
/// Outcome: the backup ID.
///
/// @param untilMillis expiry time, or [Backup#NEVER]; it is postponed by the time the backup takes
public record BeginStoreBackup(long nowMillis, Caller caller, int store, long untilMillis)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    ClusterIdentity cluster = state.clusterIdentity();
    if (cluster.orphanPolicy() == ClusterIdentity.OrphanPolicy.RETAIN) {
      throw notPermitted(
          "A restored cluster does not write to stores; unless this is a rehearsal, first run:"
              + " skerry backup finalize-restore");
    }
    BackupSites.requireAllPermit(state, store);
    boolean scheduled = caller.principal().equals(Backup.SCHEDULER);
    Optional<Backup> uploading =
        state.scanAll(Backup.all()).stream()
            .filter(it -> it.store() == store && it.phase() == Backup.Phase.UPLOADING)
            .filter(it -> it.isStartedBySchedule() == scheduled)
            .findFirst();
    long id = uploading.isPresent() ? uploading.get().id() : BeginBackup.nextId(state);
    state.put(
        new Backup(
            id,
            nowMillis,
            untilMillis,
            caller.principal(),
            Backup.Phase.UPLOADING,
            Long.toString(cluster.incarnation()),
            store));
    MapVersions.bump(state);
    return Outcome.done(id);
  }
}
