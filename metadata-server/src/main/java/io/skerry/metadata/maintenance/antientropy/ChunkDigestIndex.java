package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// In-memory index of one metadata group's chunks. For each placement group, it holds the digest of
/// the committed chunks and the IDs of the *unsettled* ones: allocated or garbage chunks, which a
/// node may or may not store.
///
/// The index is built in bounded steps while the rows change, and is updated from the old and new
/// values of changed rows. Not thread-safe.
public final class ChunkDigestIndex {
  /// Maximum number of unsettled IDs. A garbage chunk counts once for each node that has yet to
  /// delete it.
  ///
  /// Above this limit, the node with the most garbage is excluded until its backlog shrinks.
  private static final int MAX_UNSETTLED = 786_432;

  private static final int KEY_BATCH_SIZE = 1_024;
  private static final int GARBAGE_INDEXER = 1;

  private final Map<Integer, ChunkDigest> totals = new HashMap<>();
  private final RemovalTracker removals = new RemovalTracker();
  private final Map<Integer, NavigableSet<ChunkId>> allocated = new HashMap<>();
  private final Map<GarbageKey, NavigableSet<ChunkId>> garbage = new HashMap<>();
  private final List<TableIndexer<?>> indexers = new ArrayList<>();
  private final int maxUnsettled;
  private int unsettled;

  /// Number of garbage rows per node, including excluded nodes.
  private final Map<Integer, Long> toDelete = new TreeMap<>();

  private final Set<Integer> excludedNodes = new TreeSet<>();

  /// Chunks removed during the current step.
  private final List<Chunk> removedChunks = new ArrayList<>();

  /// Identifies one node's pending deletions in one placement group.
  private record GarbageKey(int pg, int node) {}

  public ChunkDigestIndex() {
    this(MAX_UNSETTLED);
  }

  ChunkDigestIndex(int maxUnsettled) {
    this.maxUnsettled = maxUnsettled;
    reset();
  }

  /// Clears the index and restarts the initial scan.
  public void reset() {
    totals.clear();
    garbage.clear();
    allocated.clear();
    unsettled = 0;
    toDelete.clear();
    excludedNodes.clear();
    indexers.clear();
    indexers.add(new TableIndexer<>(Chunk.all(), this::add, this::remove));
    indexers.add(new TableIndexer<>(Garbage.all(), this::add, this::remove));
    indexers.add(new TableIndexer<>(Allocation.all(), this::add, this::remove));
  }

  /// Advances the index to a later state and continues the initial scan.
  ///
  /// @param changed keys of all rows that differ between the states; duplicates and extra keys are
  ///   harmless
  /// @param maxRows maximum number of rows to scan
  /// @return false if the unsettled IDs exceed the limit
  public boolean step(
      StateReader before, StateReader current, Collection<RowKey<?>> changed, int maxRows) {
    Set<RowKey<?>> distinct = new LinkedHashSet<>(changed); // apply each row only once
    indexers.forEach(indexer -> indexer.applyChanges(before, current, distinct));
    removedChunks.forEach(chunk -> removals.add(chunk.pg(), current.get(Garbage.key(chunk.id()))));
    removedChunks.clear();
    int remaining = maxRows;
    for (TableIndexer<?> indexer : indexers) {
      remaining -= indexer.scan(current, remaining);
    }
    excludeLargestBacklogs();
    if (isIndexed()) {
      excludedNodes.stream().filter(this::fits).findFirst().ifPresent(this::readmit);
    }
    return unsettled <= maxUnsettled;
  }

  private void excludeLargestBacklogs() {
    while (unsettled > maxUnsettled && !garbage.isEmpty()) {
      int largest =
          Collections.max(
              garbage.keySet().stream().map(GarbageKey::node).toList(),
              Comparator.comparingLong(this::toDelete));
      excludedNodes.add(largest);
      drop(key -> key.node() == largest);
    }
  }

  private long toDelete(int node) {
    return toDelete.getOrDefault(node, 0L);
  }

  private boolean fits(int node) {
    return toDelete(node) == 0 || unsettled + toDelete(node) <= maxUnsettled / 2;
  }

  /// The garbage IDs of an excluded node were discarded, so the garbage table must be rescanned.
  private void readmit(int node) {
    excludedNodes.remove(node);
    drop(any -> true);
    toDelete.clear();
    indexers.set(GARBAGE_INDEXER, new TableIndexer<>(Garbage.all(), this::add, this::remove));
  }

  private void drop(Predicate<GarbageKey> filter) {
    for (GarbageKey key : garbage.keySet().stream().filter(filter).toList()) {
      unsettled -= ids(garbage, key).size();
      garbage.remove(key);
    }
  }

  /// Returns whether the node's unsettled IDs are unknown, in which case it must not be probed.
  public boolean isExcluded(int node) {
    return excludedNodes.contains(node) || unsettled > maxUnsettled;
  }

  /// Advances the clock by which deletions become due. Call before evaluating responses.
  public void advanceTime(long nowMillis) {
    removals.advanceTime(nowMillis);
  }

  /// Returns whether the initial scan has finished.
  public boolean isIndexed() {
    return indexers.stream().allMatch(indexer -> indexer.done);
  }

  /// Returns the digest of a placement group's committed chunks.
  public ChunkDigest total(int pg) {
    return totals.getOrDefault(pg, ChunkDigest.EMPTY);
  }

  RemovalTracker removals() {
    return removals;
  }

  /// Returns whether the chunk is allocated and may still be committed.
  public boolean isAllocated(ChunkId chunk) {
    return allocated.values().stream().anyMatch(ids -> ids.contains(chunk));
  }

  /// Returns a lower bound on the node's unsettled chunks. The true count is at most twice as
  /// large.
  public int unsettled(int pg, int node) {
    return Math.max(ids(allocated, pg).size(), ids(garbage, new GarbageKey(pg, node)).size());
  }

  /// Returns the node's unsettled IDs in the range from `from` (inclusive) to `to` (exclusive).
  ///
  /// @param max limit for allocated and for garbage IDs, each; the lowest IDs are returned
  public List<ChunkId> unsettled(int pg, int node, ChunkId from, ChunkId to, int max) {
    List<ChunkId> ids = new ArrayList<>();
    collectLowest(ids(allocated, pg), from, to, max, ids);
    collectLowest(ids(garbage, new GarbageKey(pg, node)), from, to, max, ids);
    return ids;
  }

  /// Visits only the IDs it collects. Avoids `size()` on a subset view, which takes linear time.
  private static void collectLowest(
      NavigableSet<ChunkId> all, ChunkId from, ChunkId to, int max, List<ChunkId> ids) {
    int remaining = max;
    for (ChunkId id : all.tailSet(from, true)) {
      if (remaining == 0 || id.compareTo(to) >= 0) {
        return;
      }
      ids.add(id);
      remaining--;
    }
  }

  private static <K> NavigableSet<ChunkId> ids(Map<K, NavigableSet<ChunkId>> rows, K key) {
    return rows.getOrDefault(key, Collections.emptyNavigableSet());
  }

  private void add(Chunk row) {
    totals.merge(row.pg(), row.digest(), ChunkDigest::plus);
  }

  private void remove(Chunk row) {
    totals.merge(row.pg(), ChunkDigest.EMPTY.minus(row.digest()), ChunkDigest::plus);
    if (!row.hasNoReplicas()) {
      removedChunks.add(row);
    }
  }

  private void add(Garbage row) {
    for (int node : row.nodes()) {
      toDelete.merge(node, 1L, Long::sum);
      if (!excludedNodes.contains(node)) {
        addId(garbage, new GarbageKey(row.pg(), node), row.chunk());
      }
    }
  }

  private void remove(Garbage row) {
    for (int node : row.nodes()) {
      toDelete.merge(node, -1L, Long::sum);
      removeId(garbage, new GarbageKey(row.pg(), node), row.chunk());
    }
  }

  private void add(Allocation row) {
    if (row.isChunk()) {
      addId(allocated, row.pg(), row.chunk());
    }
  }

  private void remove(Allocation row) {
    if (row.isChunk()) {
      removeId(allocated, row.pg(), row.chunk());
    }
  }

  private <K> void addId(Map<K, NavigableSet<ChunkId>> rows, K key, ChunkId chunk) {
    if (rows.computeIfAbsent(key, any -> new TreeSet<>()).add(chunk)) {
      unsettled++;
    }
  }

  private <K> void removeId(Map<K, NavigableSet<ChunkId>> rows, K key, ChunkId chunk) {
    NavigableSet<ChunkId> ids = rows.get(key);
    if (ids != null && ids.remove(chunk)) {
      unsettled--;
      if (ids.isEmpty()) {
        rows.remove(key);
      }
    }
  }

  /// Indexes one table incrementally. Changes are applied only to rows that the scan has already
  /// passed.
  private static final class TableIndexer<R extends Row> {
    private final Table table;
    private final Consumer<R> add;
    private final Consumer<R> remove;
    private RowRange<R> unscanned;
    private Optional<RowKey<R>> lastScanned = Optional.empty();
    private boolean done;

    TableIndexer(RowRange<R> all, Consumer<R> add, Consumer<R> remove) {
      this.table = all.table();
      this.unscanned = all;
      this.add = add;
      this.remove = remove;
    }

    void applyChanges(StateReader before, StateReader current, Collection<RowKey<?>> changed) {
      List<RowKey<R>> keys = new ArrayList<>();
      for (RowKey<?> key : changed) {
        if (key.table() == table && isIndexed(key)) {
          keys.add(new RowKey<>(table, key.bytes()));
        }
        if (keys.size() == KEY_BATCH_SIZE) {
          apply(before, current, keys);
          keys.clear();
        }
      }
      apply(before, current, keys);
    }

    private boolean isIndexed(RowKey<?> key) {
      return done || lastScanned.filter(last -> key.compareTo(last) <= 0).isPresent();
    }

    private void apply(StateReader before, StateReader current, List<RowKey<R>> keys) {
      List<Optional<R>> old = before.getAll(keys);
      List<Optional<R>> updated = current.getAll(keys);
      for (int i = 0; i < keys.size(); i++) {
        if (!sameDigest(old.get(i), updated.get(i))) {
          old.get(i).ifPresent(remove);
          updated.get(i).ifPresent(add);
        }
      }
    }

    /// Returns whether the change affects only fields outside the digest, such as live bytes.
    private boolean sameDigest(Optional<R> old, Optional<R> updated) {
      return old.isPresent()
          && updated.isPresent()
          && old.get() instanceof Chunk one
          && updated.get() instanceof Chunk other
          && one.pg() == other.pg()
          && one.length() == other.length()
          && one.checksum() == other.checksum();
    }

    /// Scans up to `max` more rows and returns the number read.
    int scan(StateReader current, int max) {
      if (done || max <= 0) {
        return 0;
      }
      List<R> page = current.scan(unscanned, max);
      page.forEach(add);
      if (page.size() < max) {
        done = true;
      } else {
        R last = page.getLast();
        RowKey<R> key = new RowKey<>(table, last.key().bytes());
        lastScanned = Optional.of(key);
        unscanned = unscanned.after(key);
      }
      return page.size();
    }
  }
}
