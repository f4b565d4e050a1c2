package io.skerry.metadata.rules.account;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Optional;

/// A part of a scan through ranges of different tables.
///
/// @param next the key at which the scan continues; empty at its end
public record RowPage(List<? extends Row> rows, Optional<RowKey<?>> next) {
  static RowKey<?> start(List<RowRange<? extends Row>> ranges) {
    return new RowKey<>(ranges.getFirst().table(), ranges.getFirst().from());
  }

  /// Reads up to `limit` rows of one range.
  ///
  /// @throws IllegalArgumentException if `from` is in none of the ranges
  static RowPage read(
      StateReader state, List<RowRange<? extends Row>> ranges, RowKey<?> from, int limit) {
    List<RowRange<? extends Row>> left =
        ranges.stream().dropWhile(it -> it.table() != from.table()).toList();
    if (left.isEmpty() || !left.getFirst().contains(from.bytes())) {
      throw new IllegalArgumentException("invalid position " + from);
    }
    List<Row> rows =
        state.scan(new RowRange<>(from.table(), left.getFirst().prefix(), from.bytes()), limit + 1);
    if (rows.size() > limit) {
      return new RowPage(rows.subList(0, limit), Optional.of(rows.getLast().key()));
    }
    return new RowPage(
        rows,
        left.size() == 1 ? Optional.empty() : Optional.of(start(left.subList(1, left.size()))));
  }
}
