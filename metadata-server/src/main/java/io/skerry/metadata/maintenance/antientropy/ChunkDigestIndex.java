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

/// The chunks of one group by placement group: a digest of those that are committed, and the ids
/// that a node may or may not have: allocated, or garbage. Kept up with the keys of changed rows
/// and the state before and after them; counted from the rows in bounded steps first, while they
/// change. One thread at a time.
public final class ChunkDigestIndex {
  /// Ids that are neither here nor there, garbage once for each node that has it. With more, the
  /// node with most garbage is left out until they are fewer.
  private static final int MAX_UNSETTLED = 786_432;

  private static final int KEYS_AT_ONCE = 1_024;
  private static final int GARBAGE_FOLD = 1;

  private final Map<Integer, ChunkDigest> totals = new HashMap<>();
  private final RemovalTracker removals = new RemovalTracker();
  private final Map<Integer, NavigableSet<ChunkId>> allocated = new HashMap<>();
  private final Map<Deleting, NavigableSet<ChunkId>> garbage = new HashMap<>();
  private final List<Fold<?>> folds = new ArrayList<>();
  private final int maxUnsettled;
  private int unsettled;

  /// Rows of garbage for each node, also for those that are left out.
  private final Map<Integer, Long> toDelete = new TreeMap<>();

  private final Set<Integer> leftOut = new TreeSet<>();

  /// Chunks that have gone in this step.
  private final List<Chunk> gone = new ArrayList<>();

  /// A node that is to delete chunks of a placement group.
  private record Deleting(int pg, int node) {}

  public ChunkDigestIndex() {
    this(MAX_UNSETTLED);
  }

  ChunkDigestIndex(int maxUnsettled) {
    this.maxUnsettled = maxUnsettled;
    forget();
  }

  /// Begins anew.
  public void forget() {
    totals.clear();
    garbage.clear();
    allocated.clear();
    unsettled = 0;
    toDelete.clear();
    leftOut.clear();
    folds.clear();
    folds.add(new Fold<>(Chunk.all(), this::add, this::remove));
    folds.add(new Fold<>(Garbage.all(), this::add, this::remove));
    folds.add(new Fold<>(Allocation.all(), this::add, this::remove));
  }

  /// Goes from one state to a later one, and counts further.
  ///
  /// @param changed keys of all rows that differ, maybe several times; others do no harm
  /// @param maxRows rows to count, at most
  /// @return whether it has room for what it must remember
  public boolean step(
      StateReader before, StateReader now, Collection<RowKey<?>> changed, int maxRows) {
    Set<RowKey<?>> once = new LinkedHashSet<>(changed); // else a row would count twice
    folds.forEach(fold -> fold.change(before, now, once));
    gone.forEach(chunk -> removals.add(chunk.pg(), now.get(Garbage.key(chunk.id()))));
    gone.clear();
    int left = maxRows;
    for (Fold<?> fold : folds) {
      left -= fold.count(now, left);
    }
    makeRoom();
    if (counted()) {
      leftOut.stream().filter(this::fits).findFirst().ifPresent(this::takeBack);
    }
    return unsettled <= maxUnsettled;
  }

  private void makeRoom() {
    while (unsettled > maxUnsettled && !garbage.isEmpty()) {
      int most =
          Collections.max(
              garbage.keySet().stream().map(Deleting::node).toList(),
              Comparator.comparingLong(this::toDelete));
      leftOut.add(most);
      drop(of -> of.node() == most);
    }
  }

  private long toDelete(int node) {
    return toDelete.getOrDefault(node, 0L);
  }

  private boolean fits(int node) {
    return toDelete(node) == 0 || unsettled + toDelete(node) <= maxUnsettled / 2;
  }

  /// Which chunks a node has to delete was not kept, so all garbage is counted anew.
  private void takeBack(int node) {
    leftOut.remove(node);
    drop(any -> true);
    toDelete.clear();
    folds.set(GARBAGE_FOLD, new Fold<>(Garbage.all(), this::add, this::remove));
  }

  private void drop(Predicate<Deleting> which) {
    for (Deleting of : garbage.keySet().stream().filter(which).toList()) {
      unsettled -= ids(garbage, of).size();
      garbage.remove(of);
    }
  }

  /// Whether it is not known what a node may or may not have, so that it must not be asked.
  public boolean leftOut(int node) {
    return leftOut.contains(node) || unsettled > maxUnsettled;
  }

  /// Says what time it is for those who tell nodes to delete; before answers are judged.
  public void passTime(long nowMillis) {
    removals.passTime(nowMillis);
  }

  /// Whether every row has been counted.
  public boolean counted() {
    return folds.stream().allMatch(fold -> fold.done);
  }

  /// Of the committed chunks of a placement group.
  public ChunkDigest total(int pg) {
    return totals.getOrDefault(pg, ChunkDigest.EMPTY);
  }

  RemovalTracker removals() {
    return removals;
  }

  /// Whether somebody may still commit the chunk.
  public boolean open(ChunkId chunk) {
    return allocated.values().stream().anyMatch(ids -> ids.contains(chunk));
  }

  /// Of how many chunks it is not said whether a node has them; there may be up to twice as many.
  public int unsettled(int pg, int node) {
    return Math.max(ids(allocated, pg).size(), ids(garbage, new Deleting(pg, node)).size());
  }

  /// Ids in a range that a node may or may not have.
  ///
  /// @param max of each kind, the lowest first
  public List<ChunkId> unsettled(int pg, int node, ChunkId from, ChunkId to, int max) {
    List<ChunkId> ids = new ArrayList<>();
    lowest(ids(allocated, pg), from, to, max, ids);
    lowest(ids(garbage, new Deleting(pg, node)), from, to, max, ids);
    return ids;
  }

  /// Never looks at more than it takes: the size of a part of a set is counted by going through it.
  private static void lowest(
      NavigableSet<ChunkId> all, ChunkId from, ChunkId to, int max, List<ChunkId> ids) {
    int left = max;
    for (ChunkId id : all.tailSet(from, true)) {
      if (left == 0 || id.compareTo(to) >= 0) {
        return;
      }
      ids.add(id);
      left--;
    }
  }

  private static <K> NavigableSet<ChunkId> ids(Map<K, NavigableSet<ChunkId>> rows, K of) {
    return rows.getOrDefault(of, Collections.emptyNavigableSet());
  }

  private void add(Chunk row) {
    totals.merge(row.pg(), row.digest(), ChunkDigest::plus);
  }

  private void remove(Chunk row) {
    totals.merge(row.pg(), ChunkDigest.EMPTY.minus(row.digest()), ChunkDigest::plus);
    if (!row.placeless()) {
      gone.add(row);
    }
  }

  private void add(Garbage row) {
    for (int node : row.nodes()) {
      toDelete.merge(node, 1L, Long::sum);
      if (!leftOut.contains(node)) {
        put(garbage, new Deleting(row.pg(), node), row.chunk());
      }
    }
  }

  private void remove(Garbage row) {
    for (int node : row.nodes()) {
      toDelete.merge(node, -1L, Long::sum);
      take(garbage, new Deleting(row.pg(), node), row.chunk());
    }
  }

  private void add(Allocation row) {
    if (row.isChunk()) {
      put(allocated, row.pg(), row.chunk());
    }
  }

  private void remove(Allocation row) {
    if (row.isChunk()) {
      take(allocated, row.pg(), row.chunk());
    }
  }

  private <K> void put(Map<K, NavigableSet<ChunkId>> rows, K of, ChunkId chunk) {
    if (rows.computeIfAbsent(of, any -> new TreeSet<>()).add(chunk)) {
      unsettled++;
    }
  }

  private <K> void take(Map<K, NavigableSet<ChunkId>> rows, K of, ChunkId chunk) {
    NavigableSet<ChunkId> ids = rows.get(of);
    if (ids != null && ids.remove(chunk)) {
      unsettled--;
      if (ids.isEmpty()) {
        rows.remove(of);
      }
    }
  }

  /// One table: rows up to a key are counted, and changes of these only matter.
  private static final class Fold<R extends Row> {
    private final Table table;
    private final Consumer<R> add;
    private final Consumer<R> remove;
    private RowRange<R> rest;
    private Optional<RowKey<R>> behind = Optional.empty();
    private boolean done;

    Fold(RowRange<R> all, Consumer<R> add, Consumer<R> remove) {
      this.table = all.table();
      this.rest = all;
      this.add = add;
      this.remove = remove;
    }

    void change(StateReader before, StateReader now, Collection<RowKey<?>> changed) {
      List<RowKey<R>> keys = new ArrayList<>();
      for (RowKey<?> key : changed) {
        if (key.table() == table && counted(key)) {
          keys.add(new RowKey<>(table, key.bytes()));
        }
        if (keys.size() == KEYS_AT_ONCE) {
          apply(before, now, keys);
          keys.clear();
        }
      }
      apply(before, now, keys);
    }

    private boolean counted(RowKey<?> key) {
      return done || behind.filter(last -> key.compareTo(last) <= 0).isPresent();
    }

    private void apply(StateReader before, StateReader now, List<RowKey<R>> keys) {
      List<Optional<R>> old = before.getAll(keys);
      List<Optional<R>> fresh = now.getAll(keys);
      for (int i = 0; i < keys.size(); i++) {
        if (!sameDigest(old.get(i), fresh.get(i))) {
          old.get(i).ifPresent(remove);
          fresh.get(i).ifPresent(add);
        }
      }
    }

    /// Whether only what no digest counts has changed, such as how much of a chunk is live.
    private boolean sameDigest(Optional<R> old, Optional<R> fresh) {
      return old.isPresent()
          && fresh.isPresent()
          && old.get() instanceof Chunk one
          && fresh.get() instanceof Chunk other
          && one.pg() == other.pg()
          && one.length() == other.length()
          && one.checksum() == other.checksum();
    }

    /// Counts up to so many rows more; answers how many there were.
    int count(StateReader now, int max) {
      if (done || max <= 0) {
        return 0;
      }
      List<R> page = now.scan(rest, max);
      page.forEach(add);
      if (page.size() < max) {
        done = true;
      } else {
        R last = page.get(page.size() - 1);
        RowKey<R> key = new RowKey<>(table, last.key().bytes());
        behind = Optional.of(key);
        rest = rest.after(key);
      }
      return page.size();
    }
  }
}
