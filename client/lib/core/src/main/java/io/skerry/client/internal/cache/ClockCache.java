package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.cache.Principal.CacheKey;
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
  private static final long ENTRY_BYTES = 600;

  private static final long LINK_BYTES = 40;

  /// Counted once per key, because most entries share the keys of their ancestors.
  private static final long INVALIDATION_KEY_BYTES = 100;

  /// Estimated ratio of a message's heap size to its serialized size.
  private static final long BYTES_PER_WIRE_BYTE = 3;

  /// Entries larger than this fraction of the cache are not stored.
  private static final long MAX_ENTRY_DIVISOR = 8;

  /// Maximum entries per bucket, which limits the effect of deliberate hash collisions.
  static final int MAX_BUCKET_SIZE = 32;

  /// Maximum entries expired per call, because expiry delays the lease renewal.
  private static final int MAX_EXPIRED = 2_000;

  private final long maxBytes;

  /// Immutable lists, keyed by [CacheKey#bucket].
  private final Map<Integer, List<Entry>> buckets = new ConcurrentHashMap<>();

  private final Set<Entry> byAge = new LinkedHashSet<>();
  private final InvalidationIndex<Entry> invalidationKeys = new InvalidationIndex<>();
  private long bytes;

  ClockCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// The validity of the entries from one response.
  ///
  /// @param lease the delegation lease ID; 0 if they are not delegated
  record Validity(long lease, long grant, long requestedAtNanos, long freshUntilNanos) {}

  /// A response that an external cache may serve until `untilNanos`, with its invalidation keys.
  public record LeasedResponse(Message response, List<Long> invalidationKeys, long untilNanos) {}

  /// A cached response, compared by identity.
  static final class Entry {
    private final CacheKey key;
    private final int bucket;
    private final Message response;
    private final Validity validity;
    private final long bytes;
    private final List<InvalidationIndex.Link<Entry>> links;

    /// Unsynchronized: a lost update costs at most one cache miss.
    private boolean referenced;

    private Entry(CacheKey key, Message response, Validity validity, int keyCount) {
      this.key = key;
      this.bucket = key.bucket();
      this.response = response;
      this.validity = validity;
      long wire = (long) response.getSerializedSize() + key.request().getSerializedSize();
      this.bytes = ENTRY_BYTES + BYTES_PER_WIRE_BYTE * wire + LINK_BYTES * keyCount;
      this.links = new ArrayList<>(keyCount);
    }

    Message request() {
      return key.request();
    }

    Message response() {
      return response;
    }

    Validity validity() {
      return validity;
    }

    List<Long> invalidationKeys() {
      List<Long> invalidationKeys = new ArrayList<>(links.size());
      links.forEach(link -> invalidationKeys.add(link.key()));
      return invalidationKeys;
    }
  }

  /// Returns the newest entry that satisfies a request.
  Optional<Entry> get(CacheKey key) {
    List<Entry> candidates = entriesIn(key.bucket());
    for (int i = candidates.size() - 1; i >= 0; i--) {
      Entry entry = candidates.get(i);
      if (entry.key.principal().equals(key.principal())
          && CacheKeys.satisfies(entry.request(), entry.response, key.request())) {
        if (!entry.referenced) {
          entry.referenced = true;
        }
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  /// Returns the entries for one file, plus any whose hash collides.
  List<Entry> entriesIn(int bucket) {
    return buckets.getOrDefault(bucket, List.of());
  }

  /// Stores a response, unless it is too large, and removes the previous one.
  ///
  /// @param dependencies invalidation keys; empty if the response is not delegated
  void put(CacheKey key, Message response, List<Long> dependencies, Validity validity) {
    Entry entry = new Entry(key, response, validity, dependencies.size());
    for (Entry previous : entriesIn(entry.bucket)) {
      if (previous.key.equals(key)) {
        remove(previous);
      }
    }
    if (entry.bytes + INVALIDATION_KEY_BYTES * dependencies.size() > maxBytes / MAX_ENTRY_DIVISOR) {
      return;
    }
    dependencies.forEach(invalidationKey ->
        entry.links.add(invalidationKeys.link(invalidationKey, entry, validity.grant())));
    evictFor(entry.bytes);
    if (entriesIn(entry.bucket).size() == MAX_BUCKET_SIZE) {
      remove(entriesIn(entry.bucket).get(0));
    }
    byAge.add(entry);
    List<Entry> updated = new ArrayList<>(entriesIn(entry.bucket));
    updated.add(entry);
    buckets.put(entry.bucket, List.copyOf(updated));
    bytes += entry.bytes;
  }

  private void evictFor(long neededBytes) {
    for (int chances = byAge.size(); bytes() + neededBytes > maxBytes; chances--) {
      Entry oldest = byAge.iterator().next();
      if (oldest.referenced && chances > 0) {
        oldest.referenced = false;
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
      Entry oldest = byAge.iterator().next();
      if (oldest.validity.freshUntilNanos() - nowNanos > 0) {
        return;
      }
      remove(oldest);
    }
  }

  /// Removes an entry if it is still present.
  void remove(Entry entry) {
    if (byAge.remove(entry)) {
      List<Entry> rest = new ArrayList<>(entriesIn(entry.bucket));
      rest.remove(entry);
      if (rest.isEmpty()) {
        buckets.remove(entry.bucket);
      } else {
        buckets.put(entry.bucket, List.copyOf(rest));
      }
      bytes -= entry.bytes;
      entry.links.forEach(invalidationKeys::unlink);
    }
  }

  /// Removes all entries that depend on an invalidation key.
  void removeAll(long invalidationKey) {
    invalidationKeys.dependents(invalidationKey).forEach(this::remove);
  }

  List<Entry> all() {
    return List.copyOf(byAge);
  }

  InvalidationIndex<Entry> invalidationKeys() {
    return invalidationKeys;
  }

  long bytes() {
    return bytes + INVALIDATION_KEY_BYTES * invalidationKeys.size();
  }

  void clear() {
    buckets.clear();
    byAge.clear();
    invalidationKeys.clear();
    bytes = 0;
  }
}
