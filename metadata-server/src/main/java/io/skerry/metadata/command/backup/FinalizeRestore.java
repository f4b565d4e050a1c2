package io.skerry.metadata.command.backup;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Confirms a restore, which allows unreferenced chunks of earlier incarnations to be deleted.
/// Backups that reference those chunks become unusable.
public record FinalizeRestore(Caller caller) implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    ClusterIdentity cluster = state.clusterIdentity();
    if (cluster.orphanPolicy() == OrphanPolicy.NONE) {
      throw notPermitted("This cluster was not restored from a backup");
    }
    state.put(cluster.withOrphanPolicy(OrphanPolicy.DELETE));
    MapVersions.bump(state);
    return Outcome.done();
  }
}
