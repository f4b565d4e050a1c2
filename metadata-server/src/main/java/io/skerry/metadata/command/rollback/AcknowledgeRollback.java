package io.skerry.metadata.command.rollback;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Accepts the loss that a rollback caused and resumes garbage collection.
///
/// @param force whether to give up the key changes that have not been repeated
public record AcknowledgeRollback(long nowMillis, Caller caller, boolean force)
    implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Rollback row = state.rollback();
    if (!row.pausesGarbageCollection() && row.lost().isEmpty()) {
      throw RejectedException.notFound("No rollback has been reported");
    }
    if (!row.lost().isEmpty() && !force) {
      throw RejectedException.invalid(
          ("The rollback undid key changes that have not been repeated, such as: %s. Repeat those"
                  + " that skerry health lists, or add --force if they no longer apply")
              .formatted(row.lost().getFirst().remedy()));
    }
    List<RevocationEntry> settled = row.settle(_ -> true).settled();
    state.put(
        new Rollback(row.detectedMillis(), nowMillis, List.of(), List.of(), settled, row.gaps()));
    return Outcome.done();
  }
}
