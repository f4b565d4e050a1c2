package io.skerry.metadata.model.withdrawal;

import java.util.List;

/// The entries of a withdrawal log between two positions. Together with the log at `from`, they
/// contain all that the log at `to` did.
public record WithdrawalSegment(
    WithdrawalPosition from, WithdrawalPosition to, List<Withdrawal> entries) {
  public WithdrawalSegment {
    entries = List.copyOf(entries);
  }
}
