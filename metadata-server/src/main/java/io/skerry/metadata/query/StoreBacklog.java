package io.skerry.metadata.query;

import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntPredicate;

/// The live chunks of a metadata group that an external store lacks. Chunks that are known to be
/// lost do not count.
///
/// @param bytes total plaintext length
/// @param oldestMillis the earliest commit time among them; empty if there are none
public record StoreBacklog(long chunks, long bytes, OptionalLong oldestMillis) {
  /// @param namespaces selects namespaces by ID
  public static StoreBacklog of(StateReader state, int store, IntPredicate namespaces) {
    List<TierTotal> tiers =
        tiers(state, store).stream().filter(it -> namespaces.test(it.namespace())).toList();
    return new StoreBacklog(
        tiers.stream().mapToLong(TierTotal::chunks).sum(),
        tiers.stream().mapToLong(TierTotal::bytes).sum(),
        tiers.stream()
            .flatMap(it -> state.scan(it.entries(), 1).stream())
            .mapToLong(TierIndex::committedAtMillis)
            .min());
  }

  /// Returns the tiers whose chunks make up the backlog of all namespaces.
  public static List<TierTotal> tiers(StateReader state, int store) {
    return state.scanAll(TierTotal.all()).stream()
        .filter(it -> it.tier().canBeCopiedTo(store))
        .toList();
  }
}
