package io.skerry.metadata.command.withdrawal;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/// Appends and applies the entries that a copy of this cluster's withdrawal log has, and that a
/// restore or a rollback has lost. Idempotent.
///
/// @param entries one of the batches from [#of]
public record ReplayWithdrawals(long nowMillis, List<Withdrawal> entries) implements Command {
  private static final int BATCH = 500;

  /// Returns the commands that replay some segments, in order. Only the latest entry about each
  /// subject counts, so access that was granted again is never removed in between.
  public static List<ReplayWithdrawals> of(List<WithdrawalSegment> segments, long nowMillis) {
    Map<AccessFact.Subject, Withdrawal> latest = new LinkedHashMap<>();
    for (WithdrawalSegment segment : segments) {
      for (Withdrawal entry : segment.entries()) {
        latest.merge(entry.fact().subject(), entry, (a, b) -> a.stamp() < b.stamp() ? b : a);
      }
    }
    return latest.values().stream()
        .sorted(WithdrawalReplay.ORDER)
        .gather(Gatherers.windowFixed(BATCH))
        .map(batch -> new ReplayWithdrawals(nowMillis, batch))
        .toList();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    var replay = new WithdrawalReplay(state, nowMillis);
    for (Withdrawal entry : entries) {
      if (WithdrawalLog.merge(state, entry)) {
        replay.apply(entry);
      }
    }
    return Outcome.done();
  }
}
