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

/// The state below as it will be once the changes written here are committed. A batch is an overlay
/// over the applied state, a command an overlay over its batch; either is thrown away if it fails.
public final class Overlay implements StateReader {
  private static final byte[] FIRST = new byte[0];

  /// In the order of keys.
  private static final List<Table> TABLES = List.of(Table.values());

  /// Rows beyond which what is read is not kept: commands that are refused read much and fill no
  /// batch.
  private static final int MAX_KNOWN = 65_536;

  private final StateReader below;
  private final OpenFileLeases holds;
  private final TreeMap<RowKey<?>, Optional<Row>> changed = new TreeMap<>();

  /// The changes again, and in the lowest overlay what was read below: each command walks through
  /// the same directories, and finds them here by one look.
  private final Map<RowKey<?>, Optional<Row>> known = new LinkedHashMap<>();

  private final List<Change> ranges = new ArrayList<>();
  private final List<Runnable> whenMerged = new ArrayList<>();
  private Optional<ClusterMap> map;
  private long inlineBytes;

  /// Those that have changes: each command is asked about many that it has not touched.
  private final Set<Table> tables = EnumSet.noneOf(Table.class);

  /// Over a state that nobody has files of open, or over another overlay, whose holds these are.
  public Overlay(StateReader below) {
    this(below, below instanceof Overlay overlay ? overlay.holds : OpenFileLeases.NONE);
  }

  public Overlay(StateReader below, OpenFileLeases holds) {
    this(below, holds, Optional.empty());
  }

  /// @param map the nodes and placement groups of the state below, if the caller knows them
  public Overlay(StateReader below, OpenFileLeases holds, Optional<ClusterMap> map) {
    this.below = below;
    this.holds = holds;
    this.map = map;
  }

  /// Who has files open.
  public OpenFileLeases holds() {
    return holds;
  }

  public void put(Row row) {
    change(row.key(), Optional.of(row));
  }

  public void delete(RowKey<?> key) {
    change(key, Optional.empty());
  }

  /// Deletes every row between two keys of a table. It shows only when it is committed.
  public void deleteRange(RowKey<?> from, RowKey<?> end) {
    ranges.add(new Change.DeleteRange(from, end));
  }

  /// Takes the changes of an overlay above this one.
  public void merge(Overlay above) {
    ranges.addAll(above.ranges);
    above.changed.forEach(this::change);
    above.whenMerged.forEach(Runnable::run);
  }

  /// For what a command does outside the rows: it may be executed and thrown away, and must not
  /// find its own traces the next time.
  public void whenMerged(Runnable effect) {
    whenMerged.add(effect);
  }

  /// The same changes over a newer view of the state below, which may show them already; empty if
  /// whole ranges are deleted, which shows only when it is committed.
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

  /// The nodes and placement groups. Read once for all commands of a batch, since a chunk's place
  /// depends on all of them.
  public ClusterMap clusterMap() {
    if (map.isEmpty()) {
      boolean same = below instanceof Overlay && !mapChanged();
      map = Optional.of(same ? ((Overlay) below).clusterMap() : ClusterMap.of(this));
    }
    return map.get();
  }

  /// The nodes and placement groups of the state below, if they were asked for and stay as they
  /// are.
  public Optional<ClusterMap> unchangedMap() {
    return mapChanged() ? Optional.empty() : map;
  }

  private boolean mapChanged() {
    return tables.stream().anyMatch(Overlay::maps);
  }

  /// Contents and values of extended attributes among the rows written so far; other rows are
  /// small.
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

  /// The next id of a kind; never given out again once this overlay is committed.
  public long next(Counter.Kind kind, int scope) {
    return add(kind, scope, 1);
  }

  /// Adds to a counter and answers its new value.
  public long add(Counter.Kind kind, int scope, long delta) {
    long last = get(Counter.key(kind, scope)).map(Counter::last).orElse(0L) + delta;
    put(new Counter(kind, scope, last));
    return last;
  }

  /// The keys of the rows changed so far.
  public Set<RowKey<?>> keys() {
    return Collections.unmodifiableSet(changed.keySet());
  }

  /// Rows changed so far.
  public int size() {
    return changed.size();
  }

  /// The changes of one table in key order; without a row where it was deleted.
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

  /// The keys of one table that have changed here or in an overlay below.
  public Set<RowKey<?>> uncommitted(Table table) {
    Set<RowKey<?>> keys = new LinkedHashSet<>(changed(table).keySet());
    if (below instanceof Overlay overlay) {
      keys.addAll(overlay.uncommitted(table));
    }
    return keys;
  }

  /// A row without the changes that were made here.
  public <R extends Row> Optional<R> before(RowKey<R> key) {
    return below.get(key);
  }

  /// Directories that were there and have changed in what {@link Inode#asWay()} keeps.
  public List<RowKey<Inode>> changedWays() {
    List<RowKey<Inode>> ways = new ArrayList<>();
    for (Map.Entry<RowKey<?>, Optional<Row>> entry : changed(Table.INODE).entrySet()) {
      Optional<Inode> now = entry.getValue().map(Inode.class::cast);
      if (now.isEmpty() || (now.get().directory() && !born(now.get()))) {
        @SuppressWarnings("unchecked") // a key of the table of inodes
        RowKey<Inode> key = (RowKey<Inode>) entry.getKey();
        Optional<Inode> before = below.get(key).filter(Inode::directory).map(Inode::asWay);
        if (before.isPresent() && !before.equals(now.map(Inode::asWay))) {
          ways.add(key);
        }
      }
    }
    return ways;
  }

  /// Numbers of inodes grow, so the counter says it without a search for a row that is not there.
  private boolean born(Inode inode) {
    return below
        .get(Counter.key(Counter.Kind.INODE, inode.namespace()))
        .filter(counter -> counter.last() < inode.id().value())
        .isPresent();
  }

  /// Every change: ranges first, then in key order, one for each key.
  public List<Change> changes() {
    List<Change> changes = new ArrayList<>(ranges.size() + changed.size());
    changes.addAll(ranges);
    for (Map.Entry<RowKey<?>, Optional<Row>> entry : changed.entrySet()) {
      Optional<Row> row = entry.getValue();
      changes.add(row.isPresent() ? new Change.Put(row.get()) : new Change.Delete(entry.getKey()));
    }
    return changes;
  }

  /// Reads rows that will be asked for one by one: a database finds neighbours faster together.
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
  @SuppressWarnings("unchecked") // a key of R names rows of type R only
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
