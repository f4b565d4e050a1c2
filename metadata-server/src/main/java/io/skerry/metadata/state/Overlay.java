package io.skerry.metadata.state;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Buffers uncommitted changes on top of a base state and reads through to it. A batch is an
/// overlay on the applied state, and a command is an overlay on its batch; either is discarded on
/// failure. Not thread-safe.
public final class Overlay implements StateReader {
  private static final byte[] FIRST = new byte[0];

  /// In key order.
  private static final List<Table> TABLES = List.of(Table.values());

  /// Bounds the read cache. Rejected commands can read many rows without filling the batch.
  private static final int MAX_KNOWN = 65_536;

  private final StateReader below;
  private final OpenFileLeases holds;
  private final TreeMap<RowKey<?>, Optional<Row>> changed = new TreeMap<>();

  /// A hash index of the changes and, in the bottom overlay, of rows read from the base. Most
  /// commands traverse the same directories and find them here in one lookup.
  private final Map<RowKey<?>, Optional<Row>> known = new LinkedHashMap<>();

  private final List<Change> ranges = new ArrayList<>();
  private final List<Runnable> whenMerged = new ArrayList<>();
  private Optional<ClusterMap> map;
  private long inlineBytes;

  /// The tables with changes, to make queries about untouched tables cheap.
  private final Set<Table> tables = EnumSet.noneOf(Table.class);

  /// Creates an overlay that inherits the leases of a base overlay, or has none on any other base.
  public Overlay(StateReader below) {
    this(below, below instanceof Overlay overlay ? overlay.holds : OpenFileLeases.NONE);
  }

  public Overlay(StateReader below, OpenFileLeases holds) {
    this(below, holds, Optional.empty());
  }

  /// @param map the cluster map of the base, if the caller already has it
  public Overlay(StateReader below, OpenFileLeases holds, Optional<ClusterMap> map) {
    this.below = below;
    this.holds = holds;
    this.map = map;
  }

  public OpenFileLeases holds() {
    return holds;
  }

  public void put(Row row) {
    change(row.key(), Optional.of(row));
  }

  public void delete(RowKey<?> key) {
    change(key, Optional.empty());
  }

  /// Deletes the rows from `from` (inclusive) to `end` (exclusive). The deletion is not visible
  /// until it is committed.
  public void deleteRange(RowKey<?> from, RowKey<?> end) {
    ranges.add(new Change.DeleteRange(from, end));
  }

  /// Applies the changes of a child overlay and runs its {@link #whenMerged} callbacks.
  public void merge(Overlay above) {
    ranges.addAll(above.ranges);
    above.changed.forEach(this::change);
    above.whenMerged.forEach(Runnable::run);
  }

  /// Defers a side effect until this overlay is merged. A command may be executed and discarded,
  /// and must not observe its own side effects when it runs again.
  public void whenMerged(Runnable effect) {
    whenMerged.add(effect);
  }

  /// Returns the same changes on a newer base, which may already include them. Returns empty if
  /// there are range deletions, because an overlay cannot make those visible.
  public Optional<Overlay> over(StateReader newer) {
    if (!ranges.isEmpty()) {
      return Optional.empty();
    }
    Overlay same = new Overlay(newer, holds);
    same.changed.putAll(changed);
    same.known.putAll(changed);
    same.tables.addAll(tables);
    return Optional.of(same);
  }

  /// Returns the cluster map. It is read once per batch, because each chunk placement needs all of
  /// it.
  public ClusterMap clusterMap() {
    if (map.isEmpty()) {
      boolean same = below instanceof Overlay && !mapChanged();
      map = Optional.of(same ? ((Overlay) below).clusterMap() : ClusterMap.of(this));
    }
    return map.get();
  }

  /// Returns the base's cluster map if it has been loaded and this overlay does not change it.
  public Optional<ClusterMap> unchangedMap() {
    return mapChanged() ? Optional.empty() : map;
  }

  private boolean mapChanged() {
    return tables.stream().anyMatch(Overlay::maps);
  }

  /// Returns the bytes of inline data and xattr values written so far. All other rows are small.
  public long inlineBytes() {
    return inlineBytes;
  }

  private void change(RowKey<?> key, Optional<Row> row) {
    changed.put(key, row);
    tables.add(key.table());
    known.put(key, row);
    if (row.isPresent() && row.get() instanceof InlineBytes content) {
      inlineBytes += content.encrypted().length;
    } else if (row.isPresent() && row.get() instanceof ExtendedAttribute attribute) {
      inlineBytes += attribute.value().length;
    }
    if (maps(key.table())) {
      map = Optional.empty();
    }
  }

  private static boolean large(RowKey<?> key) {
    return key.table() == Table.INLINE_BYTES || key.table() == Table.EXTENDED_ATTRIBUTE;
  }

  private static boolean maps(Table table) {
    return table == Table.NODE || table == Table.PLACEMENT_GROUP;
  }

  /// Allocates the next ID, which is never reused once this overlay is committed.
  public long next(Counter.Kind kind, int scope) {
    return add(kind, scope, 1);
  }

  /// Adds to a counter and returns the new value.
  public long add(Counter.Kind kind, int scope, long delta) {
    long last = get(Counter.key(kind, scope)).map(Counter::last).orElse(0L) + delta;
    put(new Counter(kind, scope, last));
    return last;
  }

  /// Returns the keys of all changed rows.
  public Set<RowKey<?>> keys() {
    return Collections.unmodifiableSet(changed.keySet());
  }

  /// Returns the number of changed rows.
  public int size() {
    return changed.size();
  }

  /// Returns one table's changes in key order. An empty value is a deletion.
  public Map<RowKey<?>, Optional<Row>> changed(Table table) {
    if (!tables.contains(table)) {
      return Collections.emptySortedMap();
    }
    NavigableMap<RowKey<?>, Optional<Row>> tail = changed.tailMap(new RowKey<>(table, FIRST), true);
    int next = TABLES.indexOf(table) + 1;
    return next == TABLES.size()
        ? tail
        : tail.headMap(new RowKey<>(TABLES.get(next), FIRST), false);
  }

  /// Returns the keys of one table that changed in this overlay or any underlying one.
  public Set<RowKey<?>> uncommitted(Table table) {
    Set<RowKey<?>> keys = new LinkedHashSet<>(changed(table).keySet());
    if (below instanceof Overlay overlay) {
      keys.addAll(overlay.uncommitted(table));
    }
    return keys;
  }

  /// Reads a row from the base, ignoring this overlay's changes.
  public <R extends Row> Optional<R> before(RowKey<R> key) {
    return below.get(key);
  }

  /// Returns the existing directories whose {@link Inode#forTraversal()} fields changed.
  public List<RowKey<Inode>> changedWays() {
    List<RowKey<Inode>> ways = new ArrayList<>();
    for (Map.Entry<RowKey<?>, Optional<Row>> entry : changed(Table.INODE).entrySet()) {
      Optional<Inode> now = entry.getValue().map(Inode.class::cast);
      if (now.isEmpty() || (now.get().directory() && !born(now.get()))) {
        @SuppressWarnings("unchecked") // keys of the inode table are RowKey<Inode>
        RowKey<Inode> key = (RowKey<Inode>) entry.getKey();
        Optional<Inode> before = below.get(key).filter(Inode::directory).map(Inode::asWay);
        if (before.isPresent() && !before.equals(now.map(Inode::asWay))) {
          ways.add(key);
        }
      }
    }
    return ways;
  }

  /// Inode IDs are sequential, so comparing with the counter avoids looking up a nonexistent row.
  private boolean born(Inode inode) {
    return below
        .get(Counter.key(Counter.Kind.INODE, inode.namespace()))
        .filter(counter -> counter.last() < inode.id().value())
        .isPresent();
  }

  /// Returns all changes: range deletions first, then one change per key, in key order.
  public List<Change> changes() {
    List<Change> changes = new ArrayList<>(ranges.size() + changed.size());
    changes.addAll(ranges);
    for (Map.Entry<RowKey<?>, Optional<Row>> entry : changed.entrySet()) {
      Optional<Row> row = entry.getValue();
      changes.add(row.isPresent() ? new Change.Put(row.get()) : new Change.Delete(entry.getKey()));
    }
    return changes;
  }

  /// Loads rows into the cache in one batch, which is faster than individual lookups of adjacent
  /// keys.
  public <R extends Row> void fetch(List<RowKey<R>> keys) {
    if (below instanceof Overlay overlay) {
      overlay.fetch(keys);
    } else {
      for (Optional<R> row : below.getAll(keys)) {
        row.ifPresent(it -> known.putIfAbsent(it.key(), Optional.of(it)));
      }
    }
  }

  @Override
  @SuppressWarnings("unchecked") // a RowKey<R> maps to a row of type R
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    Optional<Row> here = known.get(key);
    if (here != null) {
      return (Optional<R>) here;
    }
    Optional<R> found = below.get(key);
    if (!(below instanceof Overlay) && !large(key) && known.size() < MAX_KNOWN) {
      known.put(key, (Optional<Row>) found);
    }
    return found;
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    Iterator<Map.Entry<RowKey<?>, Optional<Row>>> changes =
        changed.tailMap(new RowKey<>(range.table(), range.from()), true).entrySet().iterator();
    return new MergedScan<>(changes, range, limit).over(below);
  }
}
