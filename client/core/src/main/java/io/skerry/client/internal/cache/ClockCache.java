package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.cache.Principal.AnswerKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A size-bounded map from requests to responses. Lookups are lock-free; everything else is guarded
/// by the [MetadataCache] lock. Exact LRU would need a lock on reads, so eviction uses
/// second-chance replacement (CLOCK; Corbato, 1968).
public final class ClockCache {
  /// Estimated memory overhead per entry and per link to an invalidation key.
  private static final long RESPONSE_BYTES = 600;

  private static final long HOOK_BYTES = 40;

  /// Counted once per key, because most entries share the keys of their ancestors.
  private static final long MARK_BYTES = 100;

  /// Estimated ratio of a message's heap size to its serialized size.
  private static final long BYTES_PER_WIRE_BYTE = 3;

  /// Entries larger than this fraction of the cache are not stored.
  private static final long MAX_SHARE = 8;

  /// Maximum entries per bucket, which limits the effect of deliberate hash collisions.
  static final int MAX_TOPIC = 32;

  /// Maximum entries expired per call, because expiry delays the lease renewal.
  private static final int MAX_EXPIRED = 2_000;

  private final long maxBytes;

  /// Immutable lists, keyed by [CacheKey#bucket].
  private final Map<Integer, List<Kept>> byTopic = new ConcurrentHashMap<>();

  private final Set<Kept> byAge = new LinkedHashSet<>();
  private final InvalidationIndex<Kept> marks = new InvalidationIndex<>();
  private long bytes;

  ClockCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// The validity of the entries from one response.
  ///
  /// @param lease the delegation lease ID; 0 if they are not delegated
  record Term(long lease, long grant, long askedNanos, long freshUntilNanos) {}

  /// A response that an external cache may serve until `untilNanos`, with its invalidation keys.
  public record Lent(Message response, List<Long> marks, long untilNanos) {}

  /// A cached response, compared by identity.
  static final class Kept {
    private final AnswerKey key;
    private final int topic;
    private final Message response;
    private final Term term;
    private final long bytes;
    private final List<InvalidationIndex.Hook<Kept>> hooks;

    /// Unsynchronized: a lost update costs at most one cache miss.
    private boolean used;

    private Kept(AnswerKey key, Message response, Term term, int keyCount) {
      this.key = key;
      this.topic = key.topic();
      this.response = response;
      this.term = term;
      long wire = (long) response.getSerializedSize() + key.question().getSerializedSize();
      this.bytes = RESPONSE_BYTES + BYTES_PER_WIRE_BYTE * wire + HOOK_BYTES * keyCount;
      this.hooks = new ArrayList<>(keyCount);
    }

    Message question() {
      return key.question();
    }

    Message answer() {
      return response;
    }

    Term term() {
      return term;
    }

    List<Long> marks() {
      List<Long> marks = new ArrayList<>(hooks.size());
      hooks.forEach(hook -> marks.add(hook.mark()));
      return marks;
    }
  }

  /// Returns the newest entry that satisfies a request.
  Optional<Kept> get(AnswerKey key) {
    List<Kept> about = about(key.topic());
    for (int i = about.size() - 1; i >= 0; i--) {
      Kept kept = about.get(i);
      if (kept.key.principal().equals(key.principal())
          && CacheKeys.answers(kept.question(), kept.response, key.question())) {
        if (!kept.used) {
          kept.used = true;
        }
        return Optional.of(kept);
      }
    }
    return Optional.empty();
  }

  /// Returns the entries for one file, plus any whose hash collides.
  List<Kept> about(int topic) {
    return byTopic.getOrDefault(topic, List.of());
  }

  /// Stores a response, unless it is too large, and removes the previous one.
  ///
  /// @param dependencies invalidation keys; empty if the response is not delegated
  void put(AnswerKey key, Message response, List<Long> on, Term term) {
    Kept kept = new Kept(key, response, term, on.size());
    for (Kept last : about(kept.topic)) {
      if (last.key.equals(key)) {
        remove(last);
      }
    }
    if (kept.bytes + MARK_BYTES * on.size() > maxBytes / MAX_SHARE) {
      return;
    }
    on.forEach(mark -> kept.hooks.add(marks.hang(mark, kept, term.grant())));
    makeRoom(kept.bytes);
    if (about(kept.topic).size() == MAX_TOPIC) {
      remove(about(kept.topic).get(0));
    }
    byAge.add(kept);
    List<Kept> more = new ArrayList<>(about(kept.topic));
    more.add(kept);
    byTopic.put(kept.topic, List.copyOf(more));
    bytes += kept.bytes;
  }

  private void makeRoom(long wanted) {
    for (int chances = byAge.size(); bytes() + wanted > maxBytes; chances--) {
      Kept oldest = byAge.iterator().next();
      if (oldest.used && chances > 0) {
        oldest.used = false;
        byAge.remove(oldest);
        byAge.add(oldest);
      } else {
        remove(oldest);
      }
    }
  }

  /// Removes expired entries from the head of the queue, because the server limits total
  /// delegations across clients. Stops at the first unexpired entry.
  void expire(long nowNanos) {
    for (int count = 0; count < MAX_EXPIRED && !byAge.isEmpty(); count++) {
      Kept oldest = byAge.iterator().next();
      if (oldest.term.freshUntilNanos() - nowNanos > 0) {
        return;
      }
      remove(oldest);
    }
  }

  /// Removes an entry if it is still present.
  void remove(Kept kept) {
    if (byAge.remove(kept)) {
      List<Kept> rest = new ArrayList<>(about(kept.topic));
      rest.remove(kept);
      if (rest.isEmpty()) {
        byTopic.remove(kept.topic);
      } else {
        byTopic.put(kept.topic, List.copyOf(rest));
      }
      bytes -= kept.bytes;
      kept.hooks.forEach(marks::release);
    }
  }

  /// Removes all entries that depend on an invalidation key.
  void removeAll(long mark) {
    marks.hanging(mark).forEach(this::remove);
  }

  List<Kept> all() {
    return List.copyOf(byAge);
  }

  InvalidationIndex<Kept> marks() {
    return marks;
  }

  long bytes() {
    return bytes + MARK_BYTES * marks.size();
  }

  void clear() {
    byTopic.clear();
    byAge.clear();
    marks.clear();
    bytes = 0;
  }
}
