package io.skerry.client.internal.cache;

import io.skerry.proto.rpc.Delegated;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Maps invalidation keys, the units that the server delegates and recalls, to the cache entries
/// that depend on them. Guarded by the [MetadataCache] lock.
///
/// @param <T> the entry type
final class InvalidationIndex<T> {
  /// Maximum number of keys returned to the server in one renewal.
  private static final int MAX_FORGOTTEN = 10_000;

  private final Map<Long, Held<T>> held = new HashMap<>();

  /// Keys without dependents that have yet to be returned to the server, with their last grant.
  private final Map<Long, Long> forgotten = new LinkedHashMap<>();

  private static final class Held<T> {
    private final long mark;
    private @Nullable Hook<T> first;
    private long grant;

    Held(long mark) {
      this.mark = mark;
    }
  }

  /// A node in a key's doubly linked list of dependents. A directory's key can have thousands, so
  /// removal must take constant time.
  static final class Hook<T> {
    private final Held<T> held;
    private final T response;
    private @Nullable Hook<T> previous;
    private @Nullable Hook<T> next;

    private Hook(Held<T> held, T response) {
      this.held = held;
      this.response = response;
    }

    long mark() {
      return held.mark;
    }
  }

  Hook<T> hang(long mark, T response, long grant) {
    Held<T> known = held.computeIfAbsent(mark, Held::new);
    Hook<T> hook = new Hook<>(known, response);
    hook.next = known.first;
    if (known.first == null) {
      forgotten.remove(mark);
    } else {
      known.first.previous = hook;
    }
    known.first = hook;
    known.grant = Math.max(known.grant, grant);
    return hook;
  }

  /// Removes a link. Must be called only once per link.
  void release(Hook<T> hook) {
    if (hook.next != null) {
      hook.next.previous = hook.previous;
    }
    if (hook.previous == null) {
      hook.held.first = hook.next;
    } else {
      hook.previous.next = hook.next;
    }
    if (hook.held.first == null) {
      held.remove(hook.mark());
      forgotten.put(hook.mark(), hook.held.grant);
    }
  }

  /// Returns the number of keys with dependents.
  int size() {
    return held.size();
  }

  /// Returns the entries that depend on a key.
  List<T> hanging(long mark) {
    Held<T> known = held.get(mark);
    List<T> responses = new ArrayList<>();
    for (Hook<T> hook = known == null ? null : known.first; hook != null; hook = hook.next) {
      responses.add(hook.response);
    }
    return responses;
  }

  /// Removes and returns a batch of unused keys with their last grants.
  Map<Long, Long> takeForgotten() {
    Map<Long, Long> taken = new HashMap<>();
    Iterator<Map.Entry<Long, Long>> next = forgotten.entrySet().iterator();
    while (next.hasNext() && taken.size() < MAX_FORGOTTEN) {
      Map.Entry<Long, Long> one = next.next();
      taken.put(one.getKey(), one.getValue());
      next.remove();
    }
    return taken;
  }

  /// Like [#takeUnused()], restricted to the given keys.
  Map<Long, Long> takeForgotten(Collection<Long> marks) {
    Map<Long, Long> taken = new HashMap<>();
    for (long mark : marks) {
      Long grant = forgotten.remove(mark);
      if (grant != null) {
        taken.put(mark, grant);
      }
    }
    return taken;
  }

  /// Groups keys by grant, as the protocol requires.
  static List<Delegated> byGrant(Map<Long, Long> marks) {
    Map<Long, Delegated.Builder> byGrant = new HashMap<>();
    marks.forEach(
        (mark, last) ->
            byGrant
                .computeIfAbsent(last, grant -> Delegated.newBuilder().setNumber(grant))
                .addInodes(mark));
    List<Delegated> told = new ArrayList<>(byGrant.size());
    byGrant.values().forEach(one -> told.add(one.build()));
    return told;
  }

  void clear() {
    held.clear();
    forgotten.clear();
  }
}
