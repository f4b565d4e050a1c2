package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.util.Optional;

/// The progress of a data group in recording the [MentionedId]s of the rows that it stored before
/// its upgrade.
///
/// @param next the key at which the scan continues; empty once it is complete
public record MentionScan(Optional<RowKey<?>> next) implements Row {
  public static RowKey<MentionScan> singletonKey() {
    return new KeyBytes().key(Table.MENTION_SCAN);
  }

  @Override
  public RowKey<MentionScan> key() {
    return singletonKey();
  }
}
