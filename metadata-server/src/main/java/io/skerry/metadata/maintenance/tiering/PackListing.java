package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.rollback.Timeline;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Compares one page of a store's listing with the pack rows of a metadata group. A listing only
/// nominates: an object is an orphan because of the rows (ADR 0020), and a worker decides whether a
/// pack is really missing.
///
/// @param orphans objects that no row will ever refer to, such as an upload that arrived late
/// @param suspects packs whose objects are absent or have another size
/// @param resumeAfter the key after which the next page starts; empty after the last page
/// @param rollbackMillis the time of the latest rollback that these objects prove, because their
///   IDs were skipped; 0 if there is none
public record PackListing(
    List<ChunkId> orphans,
    List<ChunkId> suspects,
    Optional<String> resumeAfter,
    long rollbackMillis) {
  public static final int PAGE_SIZE = 1_000;

  /// @param state a view that was opened before the listing was requested
  /// @param afterKey the key after which `objects` starts; empty for the first page
  /// @param objects up to [#PAGE_SIZE] objects, in key order
  public static PackListing of(
      StateReader state, int group, int store, String afterKey, List<ObjectSummary> objects) {
    // A foreign key does not locate a row, so the scan then starts early and skips.
    RowRange<Pack> range =
        StoreKeys.parsePack(afterKey).map(id -> Pack.all().after(Pack.key(id))).orElse(Pack.all());
    Optional<String> end =
        objects.size() < PAGE_SIZE ? Optional.empty() : Optional.of(objects.getLast().key());
    Map<String, Long> sizes = new HashMap<>();
    objects.forEach(object -> sizes.put(object.key(), object.size()));
    List<ChunkId> suspects = new ArrayList<>();
    List<Pack> rows = state.scan(range, PAGE_SIZE);
    if (rows.size() == PAGE_SIZE) {
      String last = StoreKeys.pack(rows.getLast().id());
      end =
          end.filter(it -> it.compareTo(last) < 0 || last.compareTo(afterKey) <= 0)
              .or(() -> Optional.of(last).filter(it -> it.compareTo(afterKey) > 0));
    }
    for (Pack pack : rows) {
      String key = StoreKeys.pack(pack.id());
      if (pack.store() == store
          && pack.state() == Pack.State.STORED
          && key.compareTo(afterKey) > 0
          && end.filter(it -> key.compareTo(it) > 0).isEmpty()
          && sizes.getOrDefault(key, -1L) != pack.content().bytes()) {
        suspects.add(pack.id());
      }
    }
    List<ChunkId> unknown =
        objects.stream()
            .flatMap(object -> StoreKeys.parsePack(object.key()).stream())
            .filter(id -> id.group() == group && state.get(Pack.key(id)).isEmpty())
            .toList();
    List<ChunkId> orphans =
        unknown.stream().filter(id -> GarbageRows.isCollectable(state, id)).toList();
    return new PackListing(orphans, suspects, end, rollbackMillis(state, unknown));
  }

  /// Later timelines skip an ID again until one of them issues a higher one, so the first counts.
  private static long rollbackMillis(StateReader state, List<ChunkId> unknown) {
    List<Timeline> timelines = unknown.isEmpty() ? List.of() : state.scanAll(Timeline.all());
    return unknown.stream()
        .filter(id -> id.incarnation() == state.clusterIdentity().incarnation())
        .mapToLong(id ->
            timelines.stream()
                .filter(it -> it.isSkipped(id.low()))
                .mapToLong(Timeline::endedMillis)
                .min()
                .orElse(0))
        .max()
        .orElse(0);
  }
}
