package io.skerry.sync.internal.plan;

import static java.util.Objects.requireNonNull;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The paths at which a side differs from the base, with their ancestors below the root. Immutable.
public final class ItemTree {
  private final NavigableMap<String, Item> items = new TreeMap<>();
  private final Map<String, List<Item>> children = new HashMap<>();

  /// Indexes `items`, which must include the parent of each item.
  public ItemTree(Collection<Item> items) {
    items.forEach(item -> this.items.put(item.path(), item));
    for (Item item : all()) {
      children.computeIfAbsent(TreePath.parent(item.path()), parent -> new ArrayList<>()).add(item);
    }
  }

  /// Returns all items, each directory before its entries.
  public Collection<Item> all() {
    return Collections.unmodifiableCollection(items.values());
  }

  /// Returns the item at a path.
  public Optional<Item> find(String path) {
    return Optional.ofNullable(items.get(path));
  }

  List<Item> children(String path) {
    return children.getOrDefault(path, List.of());
  }

  /// Returns the items below a path.
  public Collection<Item> descendants(String path) {
    return items.subMap(path + '/', path + (char) ('/' + 1)).values();
  }

  /// Returns the items above a path, the nearest first.
  public List<Item> ancestors(String path) {
    List<Item> ancestors = new ArrayList<>();
    for (String at = TreePath.parent(path); !at.isEmpty(); at = TreePath.parent(at)) {
      ancestors.add(requireNonNull(items.get(at)));
    }
    return ancestors;
  }

  /// Returns the tree that a scan would find after independent moves.
  public ItemTree after(List<Move> moves) {
    Map<String, Item> result = new HashMap<>(items);
    for (Move move : moves) {
      Side source = move.target().other();
      List<Item> moved = new ArrayList<>(descendants(move.from().path()));
      moved.add(move.from());
      for (Item item : moved) {
        String path = move.to().path() + item.path().substring(move.from().path().length());
        Entries found =
            items.getOrDefault(path, new Item(path, Entries.ABSENT, Entries.ABSENT)).current();
        result.put(
            path,
            new Item(
                path,
                item.base(),
                move.isDone() ? found : item.current().with(source, found.on(source))));
        Entries left =
            move.isDone() ? item.current() : item.current().with(move.target(), Entry.ABSENT);
        result.put(item.path(), new Item(item.path(), Entries.ABSENT, left));
      }
    }
    return new ItemTree(result.values());
  }
}
