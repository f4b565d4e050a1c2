package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Removes the record of a sync job. Only administrators may remove those of other users.
public record RemoveSyncJob(Caller caller, String user, String id)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    AccountName.requireAccount(user);
    ReportSyncJob.requireId(id);
    if (!caller.superuser() && !caller.principal().endsWith("/" + user)) {
      throw notPermitted(caller.principal() + " may not remove other users' sync jobs");
    }
    SyncJob job =
        state
            .get(SyncJob.key(user, id))
            .orElseThrow(() -> notFound(user + " has no sync job with ID " + id));
    state.delete(job.key());
    return Outcome.done();
  }
}
