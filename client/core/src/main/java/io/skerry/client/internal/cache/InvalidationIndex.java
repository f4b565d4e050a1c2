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

/// What kept answers hang on, by the marks under which the service delegates it. Guarded by the
/// cache.
///
/// @param <T> what hangs
final class InvalidationIndex<T> {
  /// Marks told to be forgotten with one renewal.
  private static final int MAX_FORGOTTEN = 10_000;

  private final Map<Long, Held<T>> held = new HashMap<>();

  /// Marks that nothing hangs on any more, with their last grant; for the service to know.
  private final Map<Long, Long> forgotten = new LinkedHashMap<>();

  private static final class Held<T> {
    private final long mark;
    private @Nullable Hook<T> first;
    private long grant;

    Held(long mark) {
      this.mark = mark;
    }
  }

  /// One answer on one mark, in a list of all that hang there. On the way to a directory thousands
  /// do, and each has to be taken off without a search.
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

  /// Once for each hook.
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

  /// Marks that something hangs on.
  int size() {
    return held.size();
  }

  /// The answers that hang on a mark.
  List<T> hanging(long mark) {
    Held<T> known = held.get(mark);
    List<T> responses = new ArrayList<>();
    for (Hook<T> hook = known == null ? null : known.first; hook != null; hook = hook.next) {
      responses.add(hook.response);
    }
    return responses;
  }

  /// Some marks that have been forgotten, with their last grants; they are not told again.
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

  /// The same for those of these marks that have been forgotten.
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

  /// As the service is told of them.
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
