package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.PurgeRights;
import io.skerry.metadata.rules.version.PathHistory;
import io.skerry.metadata.rules.version.VersionRetention;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Permanently deletes a bounded part of the history of a path. Outcome: the number of versions and
/// deleted directories removed, which is 0 once none remain.
public record PurgeVersions(Caller caller, FileTarget target)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    PathHistory path = PathHistory.resolve(state, caller, target).withPrimaryLink();
    if (path.current().filter(it -> !it.id().isLive()).isPresent()) {
      throw new RejectedException(ErrorCode.READ_ONLY);
    }
    VersionRetention.Purged purged =
        new VersionRetention(state, target.namespace()).purge(caller, path);
    if (purged.removed() == 0 && purged.denied() > 0) {
      throw PurgeRights.denial();
    }
    return Outcome.done(purged.removed());
  }
}
