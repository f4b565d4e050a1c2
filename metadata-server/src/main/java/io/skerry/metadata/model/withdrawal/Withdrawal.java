package io.skerry.metadata.model.withdrawal;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// An entry of the withdrawal log in the root group. It is deleted when a later entry has the same
/// subject.
///
/// @param stamp orders the facts about a subject across clusters and rollbacks: when the change was
///   made in epoch milliseconds, but always more than the stamp that it replaced
/// @param imported whether the change only followed a mirror partner's access document. Such an
///   entry has the lowest possible stamp and is not sent to partners.
public record Withdrawal(WithdrawalPosition position, long stamp, boolean imported, AccessFact fact)
    implements Row {
  public static RowKey<Withdrawal> key(long sequence) {
    return new KeyBytes().int64(sequence).key(Table.WITHDRAWAL);
  }

  /// Returns the range of the entries with higher sequence numbers.
  public static RowRange<Withdrawal> after(long sequence) {
    return RowRange.<Withdrawal>all(Table.WITHDRAWAL).after(key(sequence));
  }

  public Withdrawal with(AccessFact changed) {
    return new Withdrawal(position, stamp, imported, changed);
  }

  @Override
  public RowKey<Withdrawal> key() {
    return key(position.sequence());
  }
}
