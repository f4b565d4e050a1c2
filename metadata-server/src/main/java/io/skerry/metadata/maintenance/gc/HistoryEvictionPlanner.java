package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.StoragePressure;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/// Selects the file versions and trash entries of a namespace that must go before they expire.
/// Sizes are estimates, because files can be sparse, compressed or share their data.
final class HistoryEvictionPlanner {
  /// Maximum number of versions, and of trash entries, in one round.
  private static final int MAX_ITEMS = 100_000;

  /// Maximum number of files in trashed trees that one round measures.
  private static final int MAX_MEASURED = 200_000;

  private static final int PAGE = 1_000;

  private final StateReader state;
  private final Namespace namespace;
  private int measured;

  /// @param trash sequence numbers of trash entries
  /// @param versions generations of file versions
  record Plan(List<Long> trash, List<Long> versions) {
    static final Plan NONE = new Plan(List.of(), List.of());
  }

  /// @param owner the only user to whose writes it may give way while it is protected
  private record Item(long id, long nanos, long bytes, OptionalInt owner) {}

  HistoryEvictionPlanner(StateReader state, Namespace namespace) {
    this.state = state;
    this.namespace = namespace;
  }

  /// A cheap necessary condition for [#forSpace] to select anything.
  boolean mayBeShort() {
    return StoragePressure.hasEvictableHistory(state, namespace.id())
        && isShort(counter(Counter.Kind.BYTES_LIVE) + counter(Counter.Kind.HISTORY_BYTES));
  }

  /// Selects the oldest history if the storage nodes are short of space: half of it, but at most a
  /// tenth of their capacity. If they are full, it selects the larger of the two amounts.
  ///
  /// @param beforeNanos later history is protected
  /// @param writers the users whose protected history may be selected, if no other is left
  Plan forSpace(long beforeNanos, Set<Integer> writers) {
    List<Item> trash = trash();
    long bytes = counter(Counter.Kind.HISTORY_BYTES) + trash.stream().mapToLong(Item::bytes).sum();
    if (!isShort(bytes)) {
      return Plan.NONE;
    }
    long capacity =
        state.scanAll(Node.all()).stream()
            .filter(Node::acceptsData)
            .mapToLong(it -> it.space().capacityBytes())
            .sum();
    long reserve = capacity / namespace.policy().replicas() / StoragePressure.RESERVE_DIVISOR;
    long wanted = isShort(0) ? Math.max(bytes / 2, reserve) : Math.min(bytes / 2, reserve);
    List<Item> versions = versions();
    Predicate<Item> old = it -> it.nanos() < beforeNanos;
    return trash.stream().anyMatch(old) || versions.stream().anyMatch(old)
        ? oldest(trash, versions, old, wanted)
        : oldest(trash, versions, it -> it.owner().stream().anyMatch(writers::contains), wanted);
  }

  private static Plan oldest(
      List<Item> allTrash, List<Item> allVersions, Predicate<Item> expendable, long bytes) {
    List<Item> trash = allTrash.stream().filter(expendable).toList();
    List<Item> versions = allVersions.stream().filter(expendable).toList();
    long wanted = bytes;
    List<Item> all = new ArrayList<>(trash);
    all.addAll(versions);
    all.sort(Comparator.comparingLong(Item::nanos));
    long cutoff = Long.MIN_VALUE;
    for (int i = 0; i < all.size() && wanted > 0; i++) {
      cutoff = all.get(i).nanos();
      wanted -= all.get(i).bytes();
    }
    // A deleted file's trash entry and last version have the same time and share their data.
    return new Plan(through(cutoff, trash), through(cutoff, versions));
  }

  /// Selects the trash entries beyond each user's newest `maxEntries`, so that one user's deletions
  /// never displace those of another.
  Plan forCount(int maxEntries) {
    Map<Integer, Integer> seen = new HashMap<>();
    List<Long> excess = new ArrayList<>();
    long trimmed = counter(Counter.Kind.TRASH_TRIMMED);
    for (long high = counter(Counter.Kind.TRASH); high > trimmed; high -= PAGE) {
      long low = Math.max(trimmed, high - PAGE);
      for (TrashedInode row :
          state.scan(TrashedInode.after(namespace.id(), low), PAGE).reversed()) {
        if (row.number() <= high && seen.merge(row.uid(), 1, Integer::sum) > maxEntries) {
          excess.add(row.number());
        }
      }
    }
    return new Plan(excess.reversed(), List.of());
  }

  private static List<Long> through(long nanos, List<Item> items) {
    return items.stream().filter(it -> it.nanos() <= nanos).map(Item::id).toList();
  }

  private List<Item> trash() {
    List<Item> items = new ArrayList<>();
    var range = TrashedInode.after(namespace.id(), counter(Counter.Kind.TRASH_TRIMMED));
    for (TrashedInode row : state.scan(range, MAX_ITEMS)) {
      Inode inode = state.get(Inode.key(namespace.id(), row.inode())).orElseThrow();
      items.add(measure(row, inode));
    }
    return items;
  }

  private Item measure(TrashedInode row, Inode root) {
    boolean own = true;
    long bytes = 0;
    Deque<Inode> pending = new ArrayDeque<>(List.of(root));
    while (!pending.isEmpty()) {
      Inode inode = pending.pop();
      own &= inode.ownership().uid() == row.uid() && measured + inode.children() <= MAX_MEASURED;
      if (!inode.isDirectory()) {
        bytes += Math.min(inode.size(), counter(Counter.Kind.BYTES_LIVE));
      } else if (measured < MAX_MEASURED) {
        for (Dentry entry :
            state.scan(Dentry.of(namespace.id(), inode.id()), MAX_MEASURED - measured)) {
          pending.push(state.get(entry.childKey()).orElseThrow());
          measured++;
        }
      }
    }
    return new Item(
        row.number(),
        row.removedNanos(),
        bytes,
        own ? OptionalInt.of(row.uid()) : OptionalInt.empty());
  }

  private List<Item> versions() {
    List<Item> items = new ArrayList<>();
    for (FileVersion version :
        RestorePointLookup.versions(state, RestorePointIndex.versions(namespace.id()), MAX_ITEMS)) {
      Inode then = RestorePointLookup.inodeOf(state, version);
      boolean shared =
          state
              .get(Inode.key(namespace.id(), version.inode()))
              .filter(it -> it.version() == then.version())
              .isPresent();
      items.add(
          new Item(
              version.generation(),
              version.createdNanos(),
              shared ? 0 : then.size(),
              OptionalInt.of(version.author())));
    }
    return items;
  }

  private boolean isShort(long historyBytes) {
    return StoragePressure.isShort(ClusterMap.of(state), namespace.policy(), historyBytes);
  }

  private long counter(Counter.Kind kind) {
    return state.counter(kind, namespace.id());
  }
}
