package io.skerry.client.internal.cache;

import io.skerry.proto.types.Name;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Tracks names that this client creates, under one lease, in directories whose complete name set
/// is cached. The server does not recall the set for these creations (ADR 0087), so each name is
/// tracked until any set fetched before it has expired. Guarded by the [MetadataCache] lock.
final class LocallyCreatedNames {
  /// Beyond this limit, names are not tracked and the server recalls as usual.
  static final int MAX_NAMES = 100_000;

  /// Creations with an unknown outcome stay here, because they may still be applied.
  private final Set<Entry> undecided = new HashSet<>();

  /// Completion times, oldest first.
  private final Map<Entry, Long> decided = new LinkedHashMap<>();

  private record Entry(long directory, int digest) {}

  boolean has(long directory, Name name) {
    Entry entry = new Entry(directory, name.digest());
    return undecided.contains(entry) || decided.containsKey(entry);
  }

  /// Starts tracking a name before its create request is sent.
  ///
  /// @return whether it is tracked for this request; if so, call [#complete] once the outcome is
  ///   known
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
