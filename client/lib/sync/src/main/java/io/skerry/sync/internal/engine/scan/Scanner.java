package io.skerry.sync.internal.engine.scan;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// Finds the paths at which one side differs from the base. Memory use is proportional to the
/// differences, not to the size of the tree. After a given number of new entries, it *defers* the
/// directories whose entries are all new.
public final class Scanner {
  /// Above this number of hinted entries, listing their directory is cheaper than looking up each.
  private static final int MAX_LOOKUPS = 64;

  private final PairContext pair;
  private final Side side;
  private final Selection selection;
  private final PassTracker tracker;
  private final Set<String> scope;
  private final Observer observer;
  private final Map<String, Set<String>> hintedChildren = new HashMap<>();
  private final Map<String, Item> differences = new ConcurrentHashMap<>();
  private final Set<String> deferred = ConcurrentHashMap.newKeySet();
  private final AtomicLong remainingNewEntries = new AtomicLong(Long.MAX_VALUE);

  /// @param deferred directories that the scan has treated as empty on both sides
  public record Result(ItemTree tree, Set<String> deferred) {}

  /// What to scan.
  ///
  /// @param scopes the subtrees of each side
  /// @param newEntries the number of new entries on one side after which directories are deferred
  public record Extent(Function<Side, Set<String>> scopes, long newEntries) {
    public static Extent unlimited(Function<Side, Set<String>> scopes) {
      return new Extent(scopes, Long.MAX_VALUE);
    }
  }

  /// A directory of the side or of the base.
  ///
  /// @param whole false to visit only the entries that lead to the scope
  private record Visit(String path, Entries base, boolean exists, boolean whole) {}

  /// Sees the remote entries that are or were selected, each directory before its entries.
  public interface Observer {
    Observer NONE = (path, entry) -> {};

    /// @throws IOException to have the entry treated as unreadable
    void observe(String path, Entry entry) throws IOException;
  }

  /// @param scope the subtrees to scan
  public Scanner(
      PairContext pair,
      Side side,
      Selection selection,
      PassTracker tracker,
      Set<String> scope,
      Observer observer) {
    this.observer = observer;
    this.pair = pair;
    this.side = side;
    this.selection = selection;
    this.tracker = tracker;
    this.scope = scope;
    for (String path : scope) {
      for (String at = path; !at.isEmpty(); at = TreePath.parent(at)) {
        hintedChildren.computeIfAbsent(TreePath.parent(at), parent -> new TreeSet<>()).add(at);
      }
    }
  }

  /// Scans both sides. Outside its scope, a side is taken to equal the base, which is safe because
  /// every change is conditional.
  public static Result scanBoth(
      PairContext pair,
      Selection selection,
      PassTracker tracker,
      Extent extent,
      Observer remoteObserver)
      throws IOException {
    List<Scanner> scanners = new ArrayList<>();
    for (Side side : List.of(Side.LOCAL, Side.REMOTE)) {
      Observer observer = side == Side.REMOTE ? remoteObserver : Observer.NONE;
      Scanner scanner =
          new Scanner(pair, side, selection, tracker, extent.scopes().apply(side), observer);
      scanner.remainingNewEntries.set(extent.newEntries());
      scanners.add(scanner);
    }
    List<Map<String, Item>> found = pair.parallel().map(scanners, 2, Scanner::scan);
    Map<String, Item> items = found.get(0);
    found
        .get(1)
        .forEach((path, item) ->
            items.merge(
                path, item, (local, remote) -> local.with(Side.REMOTE, remote.on(Side.REMOTE))));
    Set<String> deferred = new HashSet<>();
    scanners.forEach(scanner -> deferred.addAll(scanner.deferred));
    if (!deferred.isEmpty()) {
      // The other side may have read further.
      items.keySet().removeIf(path -> TreePath.isWithinAny(TreePath.parent(path), deferred));
    }
    for (String path : List.copyOf(items.keySet())) {
      for (String at = TreePath.parent(path);
          !at.isEmpty() && !items.containsKey(at);
          at = TreePath.parent(at)) {
        Entries base = pair.state().base(at);
        items.put(at, new Item(at, base, base));
      }
    }
    return new Result(new ItemTree(items.values()), deferred);
  }

  /// Returns the differences by path.
  public Map<String, Item> scan() throws IOException {
    List<Visit> level = List.of(new Visit("", Entries.ABSENT, true, scope.contains("")));
    while (!level.isEmpty()) {
      level =
          pair.parallel().map(level, pair.threads(side), this::visit).stream()
              .flatMap(List::stream)
              .sorted(Comparator.comparing(Visit::path)) // Both sides defer the last ones.
              .toList();
    }
    return differences;
  }

  private List<Visit> visit(Visit directory) throws IOException {
    Set<String> hinted = hintedChildren.getOrDefault(directory.path(), Set.of());
    if (!directory.whole() && hinted.size() <= MAX_LOOKUPS) {
      return pair
          .parallel()
          .map(
              List.copyOf(hinted),
              pair.threads(side),
              path -> compare(path, pair.state().base(path), stat(path), false))
          .stream()
          .flatMap(Optional::stream)
          .toList();
    }
    Map<String, Entries> bases = pair.state().children(directory.path());
    if (bases.isEmpty() && directory.whole() && remainingNewEntries.get() <= 0) {
      deferred.add(directory.path());
      return List.of();
    }
    Map<String, Entry> entries;
    try {
      entries = directory.exists() ? list(directory.path()) : new HashMap<>();
    } catch (IOException e) {
      if (directory.path().isEmpty()) {
        throw e;
      }
      compare(directory.path(), directory.base(), tracker.unreadable(directory.path(), e), false);
      return List.of();
    }
    if (bases.isEmpty()) {
      remainingNewEntries.addAndGet(-entries.size());
    }
    bases.keySet().forEach(path -> entries.putIfAbsent(path, Entry.ABSENT));
    List<Visit> next = new ArrayList<>();
    for (Map.Entry<String, Entry> entry : entries.entrySet()) {
      String path = entry.getKey();
      if (directory.whole() || hinted.contains(path)) {
        compare(path, bases.getOrDefault(path, Entries.ABSENT), entry.getValue(), directory.whole())
            .ifPresent(next::add);
      }
    }
    return next;
  }

  private Entry stat(String path) throws IOException {
    try {
      return pair.on(side).stat(path);
    } catch (IOException e) {
      return tracker.unreadable(path, e);
    }
  }

  private Map<String, Entry> list(String directory) throws IOException {
    Map<String, Entry> entries = new HashMap<>();
    for (Map.Entry<String, Entry> entry : pair.on(side).list(directory).entrySet()) {
      if (!TreePath.isValidName(entry.getKey())) {
        throw new IOException("the directory listing has an invalid name");
      }
      entries.put(TreePath.child(directory, entry.getKey()), entry.getValue());
    }
    return entries;
  }

  private Entry select(String path, Entry observed, Entry agreed) throws IOException {
    try {
      if (selection.excludes(path, observed.isAbsent() ? agreed : observed)) {
        if (agreed.isPresent()) {
          observer.observe(path, observed); // The other side's copy may have been moved elsewhere.
        }
        return Entry.ignored("");
      }
      if ((observed.isAbsent() ? agreed : observed).type() == Entry.Type.LINK
          && !pair.local().storesLinks()) {
        return Entry.ignored("skipped, because this disk cannot store symbolic links");
      }
      if (side == Side.LOCAL && observed.isFile() && !observed.sameVersion(agreed)) {
        selection.requireValidIfRules(path);
      }
      observer.observe(path, observed);
      return tracker.unsettled().getOrDefault(path, observed);
    } catch (IOException e) {
      return tracker.unreadable(path, e);
    }
  }

  private Optional<Visit> compare(String path, Entries base, Entry observed, boolean whole)
      throws IOException {
    Entry agreed = base.on(side);
    Entry entry = select(path, observed, agreed);
    // Mirrored entries that met without a base still differ if setting their permissions failed.
    if (!entry.matches(agreed)
        || agreed.attributes().differsInAccess(base.on(side.other()).attributes())) {
      differences.put(path, new Item(path, base, base.with(side, entry)));
    }
    if (entry.isDirectory() || (agreed.isDirectory() && (entry.isPresent() || entry.isAbsent()))) {
      // The old directory is removed first. A later round scans an unrelated one at its path.
      return Optional.of(
          new Visit(
              path,
              base,
              entry.isDirectory() && !entry.isUnrelatedTo(agreed),
              whole || scope.contains(path) || !entry.sameVersion(agreed)));
    }
    return Optional.empty();
  }
}
