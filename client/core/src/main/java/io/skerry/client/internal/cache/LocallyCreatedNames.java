package io.skerry.client.internal.cache;

import io.skerry.proto.types.Name;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Names that this client makes, under one lease, in directories of which it knows all others: the
/// service does not ask it to forget those for them (ADR 0087). A name stays noted for as long as
/// an answer may be used that was asked for before it was made. Guarded by the cache.
final class LocallyCreatedNames {
  /// Beyond them nothing is noted, and the service asks.
  static final int MAX_NAMES = 100_000;

  /// Those whose outcome never became known stay: they may be made at any time.
  private final Set<Entry> undecided = new HashSet<>();

  /// With when that was, oldest first.
  private final Map<Entry, Long> decided = new LinkedHashMap<>();

  private record Entry(long directory, int digest) {}

  boolean has(long directory, Name name) {
    Entry entry = new Entry(directory, name.digest());
    return undecided.contains(entry) || decided.containsKey(entry);
  }

  /// Before the service is asked to make it.
  ///
  /// @return whether it is noted for this request; [#decided] follows if its outcome gets known
  boolean making(long directory, Name name, long nowNanos) {
    Iterator<Long> oldest = decided.values().iterator();
    while (oldest.hasNext() && nowNanos - oldest.next() > CacheableQuery.PLACE.life().toNanos()) {
      oldest.remove();
    }
    return undecided.size() + decided.size() < MAX_NAMES
        && undecided.add(new Entry(directory, name.digest()));
  }

  void decided(long directory, Name name, long nowNanos) {
    Entry entry = new Entry(directory, name.digest());
    undecided.remove(entry);
    decided.remove(entry);
    decided.put(entry, nowNanos);
  }

  void clear() {
    undecided.clear();
    decided.clear();
  }
}
