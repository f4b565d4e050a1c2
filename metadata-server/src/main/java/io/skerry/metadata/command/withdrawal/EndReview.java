package io.skerry.metadata.command.withdrawal;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Gives all users their access again, after an administrator has reviewed the accounts.
public record EndReview(Caller caller) implements ClientCommand.FreeingAdministration {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Rollback row = state.rollback();
    if (!row.needsReview()) {
      throw RejectedException.notFound("The accounts need no review");
    }
    // The same copies must not ask for another review.
    row.gaps().stream()
        .filter(LogGap::hasKnownEnd)
        .forEach(it -> WithdrawalLog.markIncluded(state, it.position()));
    state.put(row.withGaps(List.of()));
    return Outcome.done();
  }
}
