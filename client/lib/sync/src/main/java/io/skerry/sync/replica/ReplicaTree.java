package io.skerry.sync.replica;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The directory tree in a [RecordStore]: one record per entry, keyed by parent ID and name.
///
/// The stamp of a file is the ID of its immutable content. Entries, readers and writers hold
/// references to content, and its blocks are deleted with the last one. Methods must be called
/// inside a transaction.
final class ReplicaTree {
  static final Attributes DIRECTORY_ATTRIBUTES = new Attributes(0755, 0, "");

  private static final String ENTRIES = "entry/";
  private static final Entry ROOT = Entry.directory(-1, DIRECTORY_ATTRIBUTES);
  private static final int MAX_HINTS = 10_000;

  private final RecordStore store;
  private final Map<Long, Integer> references = new HashMap<>();
  private final String cursorPrefix = StoreCipher.randomId() + ":";
  private final Deque<String> recentChanges = new ArrayDeque<>();
  private long changeCount;
  private volatile Runnable onChange = () -> {};

  private ReplicaTree(RecordStore store) {
    this.store = store;
  }

  /// Counts references and deletes the blocks of interrupted writes, in its own transaction.
  static ReplicaTree open(RecordStore store) throws IOException {
    ReplicaTree tree = new ReplicaTree(store);
    store.run(() -> {
      store.scan(ENTRIES).values().stream()
          .map(ReplicaTree::decode)
          .filter(Entry::isFile)
          .forEach(file -> tree.count(file.stamp(), 1));
      for (long content : store.contents()) {
        if (!tree.references.containsKey(content)) {
          store.deleteBlocks(content);
        }
      }
    });
    return tree;
  }

  RecordStore store() {
    return store;
  }

  /// Returns attributes with the current time.
  static Attributes modifiedNow(int mode) {
    return new Attributes(mode, Duration.between(Instant.EPOCH, Instant.now()).toNanos(), "");
  }

  Entry stat(String path) {
    Entry entry = ROOT;
    if (!path.isEmpty()) {
      for (String name : path.split("/", -1)) {
        entry = store.get(prefix(entry) + name).map(ReplicaTree::decode).orElse(Entry.ABSENT);
      }
    }
    return entry;
  }

  /// Returns the entries of a directory, without the state directory; none for other paths.
  SortedMap<String, Entry> list(String directory) {
    SortedMap<String, Entry> entries = new TreeMap<>();
    store
        .scan(prefix(stat(directory)))
        .forEach((key, value) -> entries.put(TreePath.name(key), decode(value)));
    entries.remove(TreePath.STATE_DIRECTORY);
    return entries;
  }

  /// Creates, replaces or (given ABSENT) removes an entry. The parent must be a directory.
  void put(String path, Entry entry) throws IOException {
    Entry previous = stat(path);
    String key = prefix(stat(TreePath.parent(path))) + TreePath.name(path);
    store.put(key, entry.isAbsent() ? null : encode(entry));
    if (entry.isFile()) {
      acquire(entry.stamp());
    }
    if (previous.isFile()) {
      release(previous.stamp());
    }
    if (!TreePath.isWithin(path, TreePath.STATE_DIRECTORY)) {
      changeCount++;
      recentChanges.push(path);
      if (recentChanges.size() > MAX_HINTS) {
        recentChanges.removeLast();
      }
      onChange.run();
    }
  }

  void move(String from, String to) throws IOException {
    put(to, stat(from));
    put(from, Entry.ABSENT);
  }

  void createDirectories(String path) throws IOException {
    Entry entry = stat(path);
    if (entry.isAbsent()) {
      createDirectories(TreePath.parent(path));
      put(path, Entry.directory(StoreCipher.randomId(), DIRECTORY_ATTRIBUTES));
    } else if (!entry.isDirectory()) {
      throw new NotDirectoryException(path);
    }
  }

  void deleteTree(String path) throws IOException {
    for (String name : list(path).keySet()) {
      deleteTree(TreePath.child(path, name));
    }
    put(path, Entry.ABSENT);
  }

  void acquire(long content) {
    count(content, 1);
    store.onRollback(() -> count(content, -1));
  }

  void release(long content) throws IOException {
    count(content, -1);
    store.onRollback(() -> count(content, 1));
    if (!references.containsKey(content)) {
      store.deleteBlocks(content);
    }
  }

  private void count(long content, int delta) {
    references.merge(content, delta, Integer::sum);
    references.remove(content, 0);
  }

  /// Sets the callback for changes. Needs no transaction.
  void watch(Runnable callback) {
    onChange = callback;
  }

  Endpoint.Hints changes(String cursor) {
    long count =
        cursor.startsWith(cursorPrefix)
            ? changeCount - Long.parseLong(cursor.substring(cursorPrefix.length()))
            : Long.MAX_VALUE;
    Set<String> paths =
        count > recentChanges.size()
            ? Set.of("")
            : Set.copyOf(recentChanges.stream().limit(count).toList());
    return new Endpoint.Hints(paths, cursorPrefix + changeCount);
  }

  private static String prefix(Entry directory) {
    return ENTRIES + directory.id() + "/";
  }

  private static String encode(Entry entry) {
    return String.join(
        " ",
        entry.type().name(),
        Long.toString(entry.id()),
        Long.toString(entry.stamp()),
        Long.toString(entry.size()),
        Integer.toString(entry.attributes().mode()),
        Long.toString(entry.attributes().mtime()),
        entry.detail());
  }

  private static Entry decode(String value) {
    String[] fields = value.split(" ", 7);
    return new Entry(
        Entry.Type.valueOf(fields[0]),
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        Long.parseLong(fields[3]),
        new Attributes(Integer.parseInt(fields[4]), Long.parseLong(fields[5]), ""),
        fields[6],
        null);
  }
}
