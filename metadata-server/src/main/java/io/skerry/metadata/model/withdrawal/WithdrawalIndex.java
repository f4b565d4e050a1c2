package io.skerry.metadata.model.withdrawal;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// Locates the entry of the withdrawal log about a subject.
public record WithdrawalIndex(AccessFact.Subject subject, long sequence) implements Row {
  public static RowKey<WithdrawalIndex> key(AccessFact.Subject subject) {
    KeyBytes bytes = new KeyBytes().int8(subject.kind().number());
    subject.names().forEach(name -> bytes.raw(name.getBytes(StandardCharsets.UTF_8)).int8(0));
    return bytes.key(Table.WITHDRAWAL_INDEX);
  }

  public static RowRange<WithdrawalIndex> of(AccessFact.Kind kind) {
    return new KeyBytes().int8(kind.number()).range(Table.WITHDRAWAL_INDEX);
  }

  @Override
  public RowKey<WithdrawalIndex> key() {
    return key(subject);
  }
}
