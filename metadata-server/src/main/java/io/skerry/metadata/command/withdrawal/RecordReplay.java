package io.skerry.metadata.command.withdrawal;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.metadata.model.withdrawal.WithdrawalSegment;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Comparator;
import java.util.List;

/// Records how much of the withdrawal log a copy has supplied, after [ReplayWithdrawals]. Opens a
/// [LogGap] for what the copy shows to be missing, and closes those that it fills. Idempotent.
///
/// @param source names the copy
/// @param replayed the segments that the log did not include
/// @param known the ends of all of the copy's segments, including the unreadable ones
/// @param current whether the cluster keeps the copy up to date, so that nothing follows its end
public record RecordReplay(
    String source,
    List<WithdrawalSegment> replayed,
    List<WithdrawalPosition> known,
    boolean current)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    markIncluded(state);
    List<WithdrawalPosition> missing =
        known.stream().filter(it -> !WithdrawalLog.includes(state, it)).toList();
    long complete =
        current && missing.isEmpty()
            ? known.stream().mapToLong(WithdrawalPosition::sequence).max().orElse(-1)
            : -1;
    Rollback row = state.rollback();
    row =
        row.withGaps(
            row.gaps().stream()
                .filter(it ->
                    it.hasKnownEnd()
                        ? !WithdrawalLog.includes(state, it.position())
                        : it.position().sequence() > complete)
                .toList());
    for (WithdrawalPosition position : missing) {
      row = row.withGap(LogGap.upTo(position, source));
    }
    if (!row.equals(state.rollback())) {
      state.put(row);
    }
    return Outcome.done();
  }

  /// A segment starts at a lower sequence number than any that continues it.
  private void markIncluded(Overlay state) {
    for (WithdrawalSegment segment :
        replayed.stream().sorted(Comparator.comparingLong(it -> it.from().sequence())).toList()) {
      if (WithdrawalLog.includes(state, segment.from())) {
        WithdrawalLog.markIncluded(state, segment.to());
        // A segment can span several timelines.
        segment
            .entries()
            .reversed()
            .forEach(it -> WithdrawalLog.markIncluded(state, it.position()));
      }
    }
  }
}
