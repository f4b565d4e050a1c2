package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Handover;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The most recent handovers of a namespace, oldest first (ADR 0053). They outlive its links.
public record Handovers(int namespace, List<Handover> list) implements Row {
  private static final int MAX_HANDOVERS = 32;

  public Handovers {
    list = List.copyOf(list);
  }

  public static Handovers none(int namespace) {
    return new Handovers(namespace, List.of());
  }

  public Optional<Handover> last() {
    return list.isEmpty() ? Optional.empty() : Optional.of(list.getLast());
  }

  /// Returns the union with other handovers. Every cluster orders them in the same way.
  public Handovers with(List<Handover> others) {
    List<Handover> all =
        Stream.concat(list.stream(), others.stream())
            .distinct()
            .sorted(Comparator.comparingLong(Handover::atMillis).thenComparing(Handover::to))
            .toList();
    return new Handovers(
        namespace, all.subList(Math.max(0, all.size() - MAX_HANDOVERS), all.size()));
  }

  public static RowKey<Handovers> key(int namespace) {
    return new KeyBytes().int32(namespace).key(Table.HANDOVERS);
  }

  public static RowRange<Handovers> all() {
    return RowRange.all(Table.HANDOVERS);
  }

  @Override
  public RowKey<Handovers> key() {
    return key(namespace);
  }
}
