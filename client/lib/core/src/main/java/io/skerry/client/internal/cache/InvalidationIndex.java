package io.skerry.client.internal.cache;

import io.skerry.proto.rpc.DelegationInfo;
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
  private static final int MAX_RETURNED_KEYS = 10_000;

  private final Map<Long, KeyState<T>> active = new HashMap<>();

  /// Keys without dependents that have yet to be returned to the server, with their last grant.
  private final Map<Long, Long> unused = new LinkedHashMap<>();

  private static final class KeyState<T> {
    private final long key;
    private @Nullable Link<T> first;
    private long grant;

    KeyState(long key) {
      this.key = key;
    }
  }

  /// A node in a key's doubly linked list of dependents. A directory's key can have thousands, so
  /// removal must take constant time.
  static final class Link<T> {
    private final KeyState<T> state;
    private final T response;
    private @Nullable Link<T> previous;
    private @Nullable Link<T> next;

    private Link(KeyState<T> state, T response) {
      this.state = state;
      this.response = response;
    }

    long key() {
      return state.key;
    }
  }

  Link<T> link(long key, T response, long grant) {
    KeyState<T> state = active.computeIfAbsent(key, KeyState::new);
    Link<T> link = new Link<>(state, response);
    link.next = state.first;
    if (state.first == null) {
      unused.remove(key);
    } else {
      state.first.previous = link;
    }
    state.first = link;
    state.grant = Math.max(state.grant, grant);
    return link;
  }

  /// Removes a link. Must be called only once per link.
  void unlink(Link<T> link) {
    if (link.next != null) {
      link.next.previous = link.previous;
    }
    if (link.previous == null) {
      link.state.first = link.next;
    } else {
      link.previous.next = link.next;
    }
    if (link.state.first == null) {
      active.remove(link.key());
      unused.put(link.key(), link.state.grant);
    }
  }

  /// Returns the number of keys with dependents.
  int size() {
    return active.size();
  }

  /// Returns the entries that depend on a key.
  List<T> dependents(long key) {
    KeyState<T> state = active.get(key);
    List<T> responses = new ArrayList<>();
    for (Link<T> link = state == null ? null : state.first; link != null; link = link.next) {
      responses.add(link.response);
    }
    return responses;
  }

  /// Removes and returns a batch of unused keys with their last grants.
  Map<Long, Long> takeUnused() {
    Map<Long, Long> taken = new HashMap<>();
    Iterator<Map.Entry<Long, Long>> next = unused.entrySet().iterator();
    while (next.hasNext() && taken.size() < MAX_RETURNED_KEYS) {
      Map.Entry<Long, Long> entry = next.next();
      taken.put(entry.getKey(), entry.getValue());
      next.remove();
    }
    return taken;
  }

  /// Like [#takeUnused()], restricted to the given keys.
  Map<Long, Long> takeUnused(Collection<Long> keys) {
    Map<Long, Long> taken = new HashMap<>();
    for (long key : keys) {
      Long grant = unused.remove(key);
      if (grant != null) {
        taken.put(key, grant);
      }
    }
    return taken;
  }

  /// Groups keys by grant, as the protocol requires.
  static List<DelegationInfo> byGrant(Map<Long, Long> keys) {
    Map<Long, DelegationInfo.Builder> byGrant = new HashMap<>();
    keys.forEach((key, last) ->
        byGrant
            .computeIfAbsent(last, grant -> DelegationInfo.newBuilder().setSequence(grant))
            .addInvalidationKeys(key));
    List<DelegationInfo> grants = new ArrayList<>(byGrant.size());
    byGrant.values().forEach(entry -> grants.add(entry.build()));
    return grants;
  }

  void clear() {
    active.clear();
    unused.clear();
  }
}
