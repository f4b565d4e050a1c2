package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.withdrawal.WithdrawalPosition;

/// Withdrawals that a restore or a rollback may have undone, and that no copy of the log has
/// supplied. Only administrators have access while there is a gap (ADR 0068).
///
/// @param reason one sentence
/// @param position what closes the gap. With a timeline, the log has to include this position.
///   Otherwise a store needs a complete copy that reaches this sequence number.
public record LogGap(String reason, WithdrawalPosition position) {
  /// The log lacks entries up to a known position.
  public static LogGap upTo(WithdrawalPosition position, String source) {
    return new LogGap(source + " has only a part of the later withdrawals", position);
  }

  /// Any number of entries may have followed the log's last.
  public static LogGap after(WithdrawalPosition head, String reason) {
    return new LogGap(reason, new WithdrawalPosition(0, head.sequence()));
  }

  /// No log was kept, so only a review closes the gap.
  public static LogGap unrecorded(String reason) {
    return new LogGap(reason, new WithdrawalPosition(0, Long.MAX_VALUE));
  }

  public boolean hasKnownEnd() {
    return position.timeline() != 0;
  }
}
