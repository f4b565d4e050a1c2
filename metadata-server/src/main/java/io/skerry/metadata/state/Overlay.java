package io.skerry.metadata.state;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.proto.types.InodeId;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Buffers uncommitted changes on top of a base state and reads through to it. A batch is an
/// overlay on the applied state, and a command is an overlay on its batch; either is discarded on
/// failure. Not thread-safe.
public final class Overlay implements StateReader {
  private static final byte[] MIN_KEY = new byte[0];

  /// In key order.
  private static final List<Table> TABLES = List.of(Table.values());

  /// Bounds the read cache. Rejected commands can read many rows without filling the batch.
  private static final int MAX_CACHED_ROWS = 65_536;

  /// Gives the IDs that are not limited to 42 bits a million values per second.
  private static final long IDS_PER_TICK = 512;

  private final StateReader base;
  private final OpenFileLeases leases;
  private final TreeMap<RowKey<?>, Optional<Row>> changed = new TreeMap<>();

  /// A hash index of the changes and, in the bottom overlay, of rows read from the base. Most
  /// commands traverse the same directories and find them here in one lookup.
  private final Map<RowKey<?>, Optional<Row>> cache = new LinkedHashMap<>();

  private final List<Change> ranges = new ArrayList<>();
  private final List<Runnable> whenMerged = new ArrayList<>();
  private final Map<RowKey<?>, Consumer<Overlay>> deferred = new LinkedHashMap<>();
  private Optional<ClusterMap> map;
  private long inlineBytes;
  private long lookups;
  private int reserved;
  private long reservedInode;
  private @Nullable WriteConflicts conflicts;

  /// The tables with changes, to make queries about untouched tables cheap.
  private final Set<Table> tables = EnumSet.noneOf(Table.class);

  /// Creates an overlay that inherits the leases of a base overlay, or has none on any other base.
  public Overlay(StateReader base) {
    this(base, base instanceof Overlay overlay ? overlay.leases : OpenFileLeases.NONE);
  }

  public Overlay(StateReader base, OpenFileLeases leases) {
    this(base, leases, Optional.empty());
  }

  /// @param map the cluster map of the base, if the caller already has it
  public Overlay(StateReader base, OpenFileLeases leases, Optional<ClusterMap> map) {
    this.base = base;
    this.leases = leases;
    this.map = map;
  }

  @Override
  public StateReader forHistory() {
    return base;
  }

  public OpenFileLeases leases() {
    return leases;
  }

  /// Inserts or replaces a row, and updates its [DerivedRows].
  public void put(Row row) {
    write(row.key(), Optional.of(row));
  }

  /// Deletes a row if it exists, and updates its [DerivedRows].
  public void delete(RowKey<?> key) {
    write(key, Optional.empty());
  }

  private void write(RowKey<?> key, Optional<Row> row) {
    DerivedRows.update(this, key, row);
    change(key, row);
  }

  /// Deletes the rows from `from` (inclusive) to `end` (exclusive). The deletion is not visible
  /// until it is committed.
  public void deleteRange(RowKey<?> from, RowKey<?> end) {
    ranges.add(new Change.DeleteRange(from, end));
  }

  /// Applies the changes of a child overlay and runs its {@link #whenMerged} callbacks.
  public void merge(Overlay child) {
    ranges.addAll(child.ranges);
    deferred.putAll(child.deferred);
    child.changed.forEach(this::change);
    child.whenMerged.forEach(Runnable::run);
  }

  /// Defers the deletion of an unreferenced row to [#runDeferred], because a history row may still
  /// take over the reference.
  public void defer(RowKey<?> key, Consumer<Overlay> deletion) {
    deferred.put(key, deletion);
  }

  /// Runs the deferred deletions of this overlay and of those merged into it.
  public void runDeferred() {
    deferred.forEach((_, deletion) -> deletion.accept(this));
    deferred.clear();
  }

  /// Defers a side effect until this overlay is merged. A command may be executed and discarded,
  /// and must not observe its own side effects when it runs again.
  public void whenMerged(Runnable effect) {
    whenMerged.add(effect);
  }

  /// Returns the same changes on a newer base, which may already include them. Returns empty if
  /// there are range deletions, because an overlay cannot make those visible.
  public Optional<Overlay> rebase(StateReader newer) {
    if (!ranges.isEmpty()) {
      return Optional.empty();
    }
    Overlay rebased = new Overlay(newer, leases);
    rebased.changed.putAll(changed);
    rebased.cache.putAll(changed);
    rebased.tables.addAll(tables);
    return Optional.of(rebased);
  }

  /// Returns the cluster map. It is read once per batch, because each chunk placement needs all of
  /// it.
  public ClusterMap clusterMap() {
    if (map.isEmpty()) {
      boolean same = base instanceof Overlay && !mapChanged();
      map = Optional.of(same ? ((Overlay) base).clusterMap() : ClusterMap.of(this));
    }
    return map.get();
  }

  /// Returns the base's cluster map if it has been loaded and this overlay does not change it.
  public Optional<ClusterMap> unchangedMap() {
    return mapChanged() ? Optional.empty() : map;
  }

  private boolean mapChanged() {
    return tables.stream().anyMatch(Overlay::isClusterMapTable);
  }

  /// Returns the bytes of inline data and xattr values written so far. All other rows are small.
  public long inlineBytes() {
    return inlineBytes;
  }

  /// Returns the number of rows looked up through this overlay so far.
  public long lookups() {
    return lookups;
  }

  private void change(RowKey<?> key, Optional<Row> row) {
    changed.put(key, row);
    tables.add(key.table());
    cache.put(key, row);
    inlineBytes += payloadBytes(row);
    if (isClusterMapTable(key.table())) {
      map = Optional.empty();
    }
  }

  private static int payloadBytes(Optional<? extends Row> found) {
    Row row = found.orElse(null);
    if (row instanceof InlineBytes content) {
      return content.encrypted().length;
    }
    if (row instanceof ExtendedAttribute attribute) {
      return attribute.value().length;
    }
    return row instanceof HistoryRow history ? payloadBytes(history.value()) : 0;
  }

  private static boolean isClusterMapTable(Table table) {
    return table == Table.NODE || table == Table.PLACEMENT_GROUP;
  }

  /// Allocates the next ID, which is never reused once this overlay is committed.
  public long next(Counter.Kind kind, int scope) {
    return allocate(kind, scope, 1);
  }

  /// Allocates consecutive IDs and returns the last.
  public long allocate(Counter.Kind kind, int scope, int count) {
    long value = lastUsed(kind, scope) + count;
    put(new Counter(kind, scope, value));
    return value;
  }

  /// Returns the last ID that was issued, or that may have been issued before a rollback.
  public long lastUsed(Counter.Kind kind, int scope) {
    long last = counter(kind, scope);
    long floor =
        switch (kind) {
          case INODE, FILE_KEY, GENERATION -> idClock();
          case SESSION -> last - last % Counter.SESSION_ID_RANGE + idClock();
          case CHUNK, FENCE, OBJECT_VERSION, MULTIPART_UPLOAD -> idClock() * IDS_PER_TICK;
          default -> 0;
        };
    return Math.max(last, floor);
  }

  /// Returns the value that a file's next data version must exceed, because a rollback may have
  /// discarded versions up to it. A new file has no such versions.
  public long versionFloor(Inode file) {
    return file.id().value() <= counter(Counter.Kind.INHERITED_INODES, 0)
            && base.get(file.key()).isPresent()
        ? idClock() * IDS_PER_TICK
        : 0;
  }

  private long idClock() {
    return counter(Counter.Kind.ID_CLOCK, 0);
  }

  /// Makes the next call of [#nextInode] return an ID that was allocated earlier.
  public void useReservedInode(long id) {
    reservedInode = id;
  }

  /// Returns the ID for a new inode.
  public InodeId nextInode(int namespace) {
    long id = reservedInode == 0 ? next(Counter.Kind.INODE, namespace) : reservedInode;
    reservedInode = 0;
    return new InodeId(id);
  }

  /// Reports later reads, including those through child overlays, to `target` unless it is null.
  public void reportReadsTo(@Nullable WriteConflicts target) {
    conflicts = target;
  }

  @Override
  public void dependOnAllFiles(int namespace) {
    if (conflicts == null) {
      base.dependOnAllFiles(namespace);
    } else {
      conflicts.onAllFiles(namespace);
    }
  }

  /// Adds to a counter and returns the new value.
  public long add(Counter.Kind kind, int scope, long delta) {
    long value = counter(kind, scope) + delta;
    put(new Counter(kind, scope, value));
    return value;
  }

  /// Returns the keys of all changed rows.
  public Set<RowKey<?>> keys() {
    return Collections.unmodifiableSet(changed.keySet());
  }

  /// Returns the number of changed rows, plus an estimate of those that completing the command
  /// adds.
  public int size() {
    return changed.size() + deferred.size() + reserved;
  }

  /// Adds to this overlay's [#size], so that a command with a row budget stops earlier.
  public void reserve(int rows) {
    reserved += rows;
  }

  /// Returns one table's changes in key order. An empty value is a deletion.
  public Map<RowKey<?>, Optional<Row>> changed(Table table) {
    if (!tables.contains(table)) {
      return Collections.emptySortedMap();
    }
    NavigableMap<RowKey<?>, Optional<Row>> tail =
        changed.tailMap(new RowKey<>(table, MIN_KEY), true);
    int next = TABLES.indexOf(table) + 1;
    return next == TABLES.size()
        ? tail
        : tail.headMap(new RowKey<>(TABLES.get(next), MIN_KEY), false);
  }

  /// Returns the keys of one table that changed in this overlay or any underlying one.
  public Set<RowKey<?>> uncommitted(Table table) {
    Set<RowKey<?>> keys = new LinkedHashSet<>(changed(table).keySet());
    if (base instanceof Overlay overlay) {
      keys.addAll(overlay.uncommitted(table));
    }
    return keys;
  }

  /// Reads a row from the base, ignoring this overlay's changes.
  public <R extends Row> Optional<R> before(RowKey<R> key) {
    return base.get(key);
  }

  /// Returns the existing directories whose {@link Inode#forTraversal()} fields changed.
  public List<RowKey<Inode>> traversalChanges() {
    List<RowKey<Inode>> directories = new ArrayList<>();
    for (Map.Entry<RowKey<?>, Optional<Row>> entry : changed(Table.INODE).entrySet()) {
      Optional<Inode> now = entry.getValue().map(Inode.class::cast);
      if (now.isEmpty() || (now.get().isDirectory() && !isNew(now.get()))) {
        @SuppressWarnings("unchecked") // keys of the inode table are RowKey<Inode>
        RowKey<Inode> key = (RowKey<Inode>) entry.getKey();
        Optional<Inode> before = base.get(key).filter(Inode::isDirectory).map(Inode::forTraversal);
        if (before.isPresent() && !before.equals(now.map(Inode::forTraversal))) {
          directories.add(key);
        }
      }
    }
    return directories;
  }

  /// Inode IDs are sequential, so comparing with the counter avoids looking up a nonexistent row.
  /// Returns false for a new inode with a reserved ID.
  public boolean isNew(Inode inode) {
    return base.get(Counter.key(Counter.Kind.INODE, inode.namespace()))
        .filter(counter -> counter.value() < inode.id().value())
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
  public <R extends Row> void prefetch(List<RowKey<R>> keys) {
    if (base instanceof Overlay overlay) {
      overlay.prefetch(keys);
    } else {
      for (Optional<R> row : base.getAll(keys)) {
        row.ifPresent(it -> cache.putIfAbsent(it.key(), Optional.of(it)));
      }
    }
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    Optional<R> row = lookUp(key);
    if (conflicts != null) {
      conflicts.onGet(key, row);
    }
    return row;
  }

  @SuppressWarnings("unchecked") // a RowKey<R> maps to a row of type R
  private <R extends Row> Optional<R> lookUp(RowKey<R> key) {
    lookups++;
    Optional<Row> cached = cache.get(key);
    if (cached != null) {
      return (Optional<R>) cached;
    }
    Optional<R> found = base.get(key);
    if (!(base instanceof Overlay) && payloadBytes(found) == 0 && cache.size() < MAX_CACHED_ROWS) {
      cache.put(key, (Optional<Row>) found);
    }
    return found;
  }

  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    Iterator<Map.Entry<RowKey<?>, Optional<Row>>> changes =
        changed.tailMap(new RowKey<>(range.table(), range.from()), true).entrySet().iterator();
    List<R> rows = new MergedScan<>(changes, range, limit).scan(base);
    if (conflicts != null) {
      conflicts.onScan(range, rows);
    }
    return rows;
  }
}
