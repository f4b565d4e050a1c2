package io.skerry.metadata.model.withdrawal;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// How far this cluster's withdrawal log has advanced, or how much of another log it contains.
public record WithdrawalMark(String name, WithdrawalPosition position) implements Row {
  /// Names the last entry.
  public static final String HEAD = "head";

  /// Names the last entry that this log appended in a timeline.
  public static String appended(long timeline) {
    return "appended/" + timeline;
  }

  /// Names the last position in a lost timeline whose entries were all merged or reviewed.
  public static String merged(long timeline) {
    return "merged/" + timeline;
  }

  /// Names the position up to which a mirror link has delivered its partner's log.
  public static String received(int namespace, String link) {
    return "received/" + namespace + '/' + link;
  }

  public static RowKey<WithdrawalMark> key(String name) {
    return new KeyBytes().raw(name.getBytes(StandardCharsets.UTF_8)).key(Table.WITHDRAWAL_MARK);
  }

  @Override
  public RowKey<WithdrawalMark> key() {
    return key(name);
  }
}
