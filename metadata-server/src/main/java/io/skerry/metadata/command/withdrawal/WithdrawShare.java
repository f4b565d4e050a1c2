package io.skerry.metadata.command.withdrawal;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FormatLevel;

/// Records in the root group that a share has ended for good, whatever its rows in a data group say
/// after a restore or at a mirror partner. Checks no permission. Idempotent.
public record WithdrawShare(long nowMillis, long id) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!WithdrawalLog.isEnabled(state)) {
      throw RejectedException.notPermitted(FormatLevel.notFinalized("Removing this share"));
    }
    var fact = new AccessFact.ShareEnded(id);
    if (WithdrawalLog.latest(state, fact.subject()).isEmpty()) {
      WithdrawalLog.record(state, fact, nowMillis);
    }
    return Outcome.done();
  }
}
