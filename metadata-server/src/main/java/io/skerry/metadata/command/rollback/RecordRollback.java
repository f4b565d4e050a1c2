package io.skerry.metadata.command.rollback;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.stream.Stream;

/// Records the proof of a rollback, which pauses garbage collection. Presenting the same proof
/// again changes nothing, even after an acknowledgement.
///
/// @param evidence one sentence that names the witness
/// @param provedMillis when the lost state existed
/// @param issued the IDs to skip, because the lost state may have issued them. These are the ones
///   that people see, which the ID clock would make too long.
public record RecordRollback(
    long nowMillis, String evidence, long provedMillis, Loss loss, List<Counter> issued)
    implements Command {
  static final int MAX_EVIDENCE = 8;

  /// What the proof says about lost withdrawals.
  public enum Loss {
    /// There are none.
    NONE,
    /// The witness supplies them, if the cluster keeps a withdrawal log.
    SUPPLIED,
    /// There may be any.
    UNKNOWN
  }

  @Override
  public Outcome execute(Overlay state) {
    if (isNew(state)) {
      state.put(next(state));
      skipped(state).forEach(state::put);
    }
    return Outcome.done();
  }

  /// Returns whether the command would change anything.
  public boolean isNew(StateReader state) {
    return !next(state).equals(state.rollback()) || skipped(state).findAny().isPresent();
  }

  private Stream<Counter> skipped(StateReader state) {
    return issued.stream().filter(it -> it.value() > state.counter(it.kind(), it.scope()));
  }

  private Rollback next(StateReader state) {
    Rollback row = state.rollback();
    if (provedMillis <= row.acknowledgedMillis()
        || row.evidence().size() >= MAX_EVIDENCE
        || row.evidence().contains(evidence)) {
      return row;
    }
    var next =
        new Rollback(
            row.evidence().isEmpty() ? nowMillis : row.detectedMillis(),
            row.acknowledgedMillis(),
            Stream.concat(row.evidence().stream(), Stream.of(evidence)).toList(),
            row.lost(),
            row.settled(),
            row.gaps());
    if (loss != Loss.NONE && !WithdrawalLog.isEnabled(state)) {
      return next.withGap(
          LogGap.unrecorded("the disks were rolled back before the upgrade was finalized"));
    }
    return loss == Loss.UNKNOWN
        ? next.withGap(LogGap.after(WithdrawalLog.head(state), evidence))
        : next;
  }
}
