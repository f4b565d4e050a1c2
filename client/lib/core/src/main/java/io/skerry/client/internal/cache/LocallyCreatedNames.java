package io.skerry.client.internal.cache;

import io.skerry.proto.types.Name;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Tracks names that this client creates, under one lease, in directories whose complete name set
/// is cached. The server does not recall the set for these creations (ADR 0012), so each name is
/// tracked until any set fetched before it has expired. Guarded by the [MetadataCache] lock.
final class LocallyCreatedNames {
  /// Beyond this limit, names are not tracked and the server recalls as usual.
  static final int MAX_NAMES = 100_000;

  /// Creations with an unknown outcome stay here, because they may still be applied.
  private final Set<Entry> pending = new HashSet<>();

  /// Completion times, oldest first.
  private final Map<Entry, Long> completed = new LinkedHashMap<>();

  private record Entry(long directory, int digest) {}

  boolean contains(long directory, Name name) {
    Entry entry = new Entry(directory, name.digest());
    return pending.contains(entry) || completed.containsKey(entry);
  }

  /// Starts tracking a name before its create request is sent.
  ///
  /// @return whether it is tracked for this request; if so, call [#complete] once the outcome is
  ///   known
  boolean tryTrack(long directory, Name name, long nowNanos) {
    Iterator<Long> oldest = completed.values().iterator();
    while (oldest.hasNext() && nowNanos - oldest.next() > CacheableQuery.LOOKUP.ttl().toNanos()) {
      oldest.remove();
    }
    return pending.size() + completed.size() < MAX_NAMES
        && pending.add(new Entry(directory, name.digest()));
  }

  void complete(long directory, Name name, long nowNanos) {
    Entry entry = new Entry(directory, name.digest());
    pending.remove(entry);
    completed.remove(entry);
    completed.put(entry, nowNanos);
  }

  void clear() {
    pending.clear();
    completed.clear();
  }
}
