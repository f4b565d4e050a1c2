package io.skerry.metadata.model.withdrawal;

/// Identifies a state of the withdrawal log. Sequence numbers repeat after a rollback or a restore,
/// but not together with a timeline.
///
/// @param timeline the root group's timeline when the entry was appended
public record WithdrawalPosition(long timeline, long sequence) {
  /// That of the empty log.
  public static final WithdrawalPosition START = new WithdrawalPosition(0, 0);
}
