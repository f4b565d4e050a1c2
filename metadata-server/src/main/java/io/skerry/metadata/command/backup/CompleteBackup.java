package io.skerry.metadata.command.backup;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Marks a metadata backup as complete and retains its chunks until `untilMillis`.
public record CompleteBackup(Caller caller, long id, long untilMillis)
    implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Backup backup =
        state
            .get(Backup.key(id))
            .filter(it -> it.store() == 0)
            .orElseThrow(() ->
                notFound(
                    "Backup " + id + " was released before it completed; create a new backup"));
    complete(state, backup, untilMillis);
    return Outcome.done(id);
  }

  static void complete(Overlay state, Backup backup, long untilMillis) {
    state.put(backup.completed(untilMillis));
    state.put(new Counter(Counter.Kind.LAST_BACKUP, 0, backup.createdAtMillis()));
    MapVersions.bump(state);
  }
}
