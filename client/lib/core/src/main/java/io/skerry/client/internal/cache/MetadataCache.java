package io.skerry.client.internal.cache;

import com.google.protobuf.Message;
import io.skerry.client.internal.cache.ClockCache.Entry;
import io.skerry.client.internal.cache.ClockCache.Validity;
import io.skerry.client.internal.cache.Principal.CacheKey;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.rpc.SelfInvalidationInfo;
import io.skerry.proto.rpc.SiblingDigests;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// The cached responses of one namespace. An entry is served while its delegation lease is valid
/// or, if the application allows, within the staleness bound. Thread-safe. Hits need no lock,
/// because entries are removed before their recall is acknowledged.
final class MetadataCache {
  private static final StatReply ABSENT = StatReply.newBuilder().setAbsent(true).build();

  private final long stalenessNanos;
  private final LongSupplier nanoClock;
  private final ClockCache responses;
  private final LocallyCreatedNames localNames = new LocallyCreatedNames();
  private final Set<PendingRequest> inFlight = Collections.newSetFromMap(new IdentityHashMap<>());
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder recalls = new LongAdder();
  private volatile Lease lease = Lease.NONE;

  /// Time until which an external cache may serve entries.
  private long externalLeaseUntilNanos;

  /// @param staleness maximum age of undelegated entries; zero disables them
  MetadataCache(long maxBytes, Duration staleness, LongSupplier nanoClock) {
    this.responses = new ClockCache(maxBytes);
    this.stalenessNanos = staleness.toNanos();
    this.nanoClock = nanoClock;
    this.externalLeaseUntilNanos = nanoClock.getAsLong();
  }

  /// @param untilNanos time after which delegated entries must not be served
  private record Lease(long id, long untilNanos) {
    static final Lease NONE = new Lease(0, 0);

    boolean covers(Entry entry, long now) {
      return id != 0 && entry.validity().lease() == id && untilNanos - now > 0;
    }
  }

  /// A request in flight. A recall that arrives meanwhile cannot be ordered against the response,
  /// so an affected response is not cached.
  static final class PendingRequest {
    private final CacheKey key;
    private final long lease;
    private final long requestedAtNanos;

    /// The sets are shared between pending requests, because each may contain thousands of keys.
    private final List<Set<Long>> recalled = new ArrayList<>();

    private boolean concurrentMutation;

    private PendingRequest(CacheKey key, long lease, long requestedAtNanos) {
      this.key = key;
      this.lease = lease;
      this.requestedAtNanos = requestedAtNanos;
    }

    private boolean isRecalled(List<Long> keys) {
      for (Set<Long> invalidated : recalled) {
        if (!Collections.disjoint(invalidated, keys)) {
          return true;
        }
      }
      return false;
    }

    private CacheKey keyOf(Message other) {
      return key.principal().key(other);
    }

    /// Returns the lease ID to send with the request; 0 if there is none.
    long lease() {
      return lease;
    }
  }

  /// Returns a cached response that is current or within the staleness bound.
  ///
  /// @param dentryKey an alternative key whose response is also acceptable
  Optional<Message> lookup(CacheKey key, Optional<Message> dentryKey) {
    Optional<Message> found =
        lookup(key).or(() -> dentryKey.map(key.principal()::key).flatMap(this::lookup));
    if (found.isEmpty()
        && key.request() instanceof StatRequest stat
        && isKnownAbsent(key.principal(), stat.getFile())) {
      found = Optional.of(ABSENT);
    }
    (found.isEmpty() ? misses : hits).increment();
    return found;
  }

  /// Looks up one key without updating the hit and miss counters.
  Optional<Message> lookup(CacheKey key) {
    return responses.get(key).filter(this::isUsable).map(Entry::response);
  }

  private boolean isUsable(Entry entry) {
    long now = nanoClock.getAsLong();
    if (entry.validity().freshUntilNanos() - now <= 0) {
      synchronized (this) {
        responses.remove(entry);
      }
      return false;
    }
    return lease.covers(entry, now) || now - entry.validity().requestedAtNanos() < stalenessNanos;
  }

  /// Leases a response to an external cache and returns the time until which it is valid unless
  /// recalled.
  synchronized long leasedUntilNanos(CacheKey key, Message response) {
    long now = nanoClock.getAsLong();
    Optional<Entry> entry =
        responses.get(key).filter(it -> it.response().equals(response) && lease.covers(it, now));
    if (entry.isEmpty()) {
      return now;
    }
    externalLeaseUntilNanos = lease.untilNanos();
    return now
        + Math.min(entry.get().validity().freshUntilNanos() - now, externalLeaseUntilNanos - now);
  }

  /// Returns a response for an external cache, if it is delegated.
  synchronized Optional<ClockCache.LeasedResponse> getLeased(CacheKey key) {
    return responses
        .get(key)
        .map(it ->
            new ClockCache.LeasedResponse(
                it.response(), it.invalidationKeys(), leasedUntilNanos(key, it.response())))
        .filter(it -> it.untilNanos() - nanoClock.getAsLong() > 0);
  }

  /// Registers a request before it is sent. [#complete] or [#abandon] must follow.
  synchronized PendingRequest beginRequest(CacheKey key) {
    PendingRequest pending = new PendingRequest(key, lease.id(), nanoClock.getAsLong());
    if (lease.id() != 0 || stalenessNanos != 0) {
      inFlight.add(pending);
    }
    return pending;
  }

  synchronized void abandon(PendingRequest pending) {
    inFlight.remove(pending);
  }

  /// Caches a response unless it was invalidated in flight.
  synchronized void complete(
      PendingRequest pending, Message response, Optional<DelegationInfo> delegated, Duration ttl) {
    inFlight.remove(pending);
    DelegationInfo granted = validGrant(pending, delegated);
    List<Long> keys = granted.getInvalidationKeysList();
    if (keys.isEmpty() && (stalenessNanos == 0 || pending.concurrentMutation)) {
      return;
    }
    responses.put(pending.key, response, keys, validity(pending, granted, ttl));
  }

  /// Caches a page's entries unless they were invalidated in flight. Call before [#complete].
  void putListedEntries(PendingRequest pending, ListReply page) {
    List<ListedEntries.DerivedStat> parts =
        ListedEntries.of((ListRequest) pending.key.request(), page);
    synchronized (this) {
      DelegationInfo granted = validGrant(pending, Optional.of(ListedEntries.grant(page)));
      if (granted.getInvalidationKeysCount() > 0) {
        Validity validity = validity(pending, granted, CacheableQuery.STAT.ttl());
        parts.forEach(part ->
            responses.put(
                pending.keyOf(part.request()), part.response(), part.invalidationKeys(), validity));
      }
    }
  }

  /// Caches extra data from a response, such as a dentry, unless it was invalidated in flight. Call
  /// before [#complete].
  synchronized void putAuxiliary(
      PendingRequest pending,
      Message key,
      Message response,
      DelegationInfo delegated,
      Duration ttl) {
    DelegationInfo granted = validGrant(pending, Optional.of(delegated));
    if (granted.getInvalidationKeysCount() > 0) {
      responses.put(
          pending.keyOf(key),
          response,
          granted.getInvalidationKeysList(),
          validity(pending, granted, ttl));
    }
  }

  private static Validity validity(PendingRequest pending, DelegationInfo granted, Duration ttl) {
    long lease = granted.getInvalidationKeysCount() == 0 ? 0 : pending.lease;
    long requestedAt = pending.requestedAtNanos;
    return new Validity(lease, granted.getSequence(), requestedAt, requestedAt + ttl.toNanos());
  }

  /// Returns the delegation if it is still valid, otherwise an empty one.
  private DelegationInfo validGrant(PendingRequest pending, Optional<DelegationInfo> delegated) {
    boolean valid =
        delegated.isPresent()
            && lease.id() != 0
            && pending.lease() == lease.id()
            && !pending.isRecalled(delegated.get().getInvalidationKeysList());
    return valid ? delegated.get() : DelegationInfo.getDefaultInstance();
  }

  synchronized void evict(CacheKey key) {
    responses.get(key).ifPresent(responses::remove);
  }

  /// Returns the keys that became unused since the last call, grouped by grant.
  synchronized List<DelegationInfo> takeUnusedKeys() {
    responses.expire(nanoClock.getAsLong());
    return returnKeys(responses.invalidationKeys().takeUnused());
  }

  private List<DelegationInfo> returnKeys(Map<Long, Long> invalidated) {
    // A response in flight may depend on an earlier grant of these keys, which also ends now.
    invalidateInFlight(invalidated.keySet());
    return InvalidationIndex.byGrant(invalidated);
  }

  private void invalidateInFlight(Set<Long> keys) {
    if (!keys.isEmpty()) {
      inFlight.forEach(pending -> pending.recalled.add(keys));
    }
  }

  /// Evicts the entries that a local mutation is expected to invalidate. Best effort: the server
  /// recalls any that are missed.
  SelfInvalidationInfo selfInvalidate(
      Principal principal, RemotePath path, SelfInvalidation.Kind kind) {
    // Entries added between these lookups and taking the lock are missed.
    List<Entry> entries = responses.entriesIn(principal.bucket(path));
    Optional<Long> existing = inode(entries);
    if (kind == SelfInvalidation.Kind.ADDING && existing.isPresent()) {
      return SelfInvalidationInfo.getDefaultInstance(); // the mutation will be rejected
    }
    List<Entry> parentEntries =
        kind == SelfInvalidation.Kind.ATTRIBUTES || path.names().isEmpty()
            ? List.of()
            : responses.entriesIn(principal.bucket(path.parent()));
    if (entries.isEmpty() && parentEntries.isEmpty()) {
      return SelfInvalidationInfo.getDefaultInstance();
    }
    Set<Long> touched = new HashSet<>();
    existing.ifPresent(touched::add);
    inode(parentEntries).ifPresent(touched::add);
    if (kind != SelfInvalidation.Kind.ATTRIBUTES) {
      path.parent().inodeId().ifPresent(touched::add);
    }
    Optional<CacheKey> siblingsKey =
        kind == SelfInvalidation.Kind.ADDING
            ? principal.siblingsKey(path.reference())
            : Optional.empty();
    synchronized (this) {
      SelfInvalidationInfo.Builder invalidation =
          SelfInvalidationInfo.newBuilder().setDelegationLease(lease.id());
      long now = nanoClock.getAsLong();
      Optional<SiblingDigests> nameSet = siblings(siblingsKey, now);
      if (nameSet.isPresent()
          && localNames.tryTrack(nameSet.get().getDirectory(), new Name(path.name()), now)) {
        invalidation.setDirectory(nameSet.get().getDirectory()).setName(path.name());
      }
      touched.forEach(responses::removeAll);
      // These include the dentry's key. Other unused keys are returned with lease renewals.
      for (Entry entry : entries) {
        if (!(entry.response() instanceof SiblingDigests)) {
          touched.addAll(entry.invalidationKeys());
          responses.remove(entry);
        }
      }
      return invalidation
          .addAllReleased(returnKeys(responses.invalidationKeys().takeUnused(touched)))
          .build();
    }
  }

  /// Returns the cached inode ID of a path or, failing that, of its link target.
  private static Optional<Long> inode(List<Entry> entries) {
    Optional<Long> followed = Optional.empty();
    for (Entry entry : entries) {
      Optional<Long> inode = CacheKeys.inode(entry.response());
      if (inode.isPresent() && !CacheKeys.followsLink(entry.request())) {
        return inode;
      }
      followed = followed.isPresent() ? followed : inode;
    }
    return followed;
  }

  /// Records that the outcome of a self-invalidated mutation is known.
  void completeSelfInvalidation(SelfInvalidationInfo invalidation) {
    if (invalidation.getDirectory() == 0) {
      return;
    }
    synchronized (this) {
      if (invalidation.getDelegationLease() == lease.id()) {
        localNames.complete(
            invalidation.getDirectory(), new Name(invalidation.getName()), nanoClock.getAsLong());
      }
    }
  }

  /// Returns whether the directory's cached name set proves that the file does not exist.
  private synchronized boolean isKnownAbsent(Principal principal, FileRef file) {
    return siblings(principal.siblingsKey(file), nanoClock.getAsLong())
        .filter(nameSet ->
            Collections.binarySearch(nameSet.getDigestsList(), CacheKeys.name(file).digest()) < 0)
        .filter(nameSet -> !localNames.contains(nameSet.getDirectory(), CacheKeys.name(file)))
        .isPresent();
  }

  /// Ignores the staleness bound, because local creations are tracked only under a delegation.
  private Optional<SiblingDigests> siblings(Optional<CacheKey> key, long now) {
    return key.flatMap(responses::get)
        .filter(entry -> lease.covers(entry, now) && entry.validity().freshUntilNanos() - now > 0)
        .map(entry -> (SiblingDigests) entry.response());
  }

  /// Returns whether the name set of the file's directory is cached.
  boolean hasSiblings(Principal principal, FileRef file) {
    return siblings(principal.siblingsKey(file), nanoClock.getAsLong()).isPresent();
  }

  /// Starts a new lease and discards all entries.
  ///
  /// @param untilNanos time after which delegated entries must not be served
  synchronized void startLease(long id, long untilNanos) {
    endLease();
    lease = new Lease(id, untilNanos);
  }

  synchronized void renewLease(long id, long untilNanos) {
    if (id == lease.id() && untilNanos - lease.untilNanos() > 0) {
      lease = new Lease(id, untilNanos);
    }
  }

  /// Evicts all entries that depend on these invalidation keys.
  ///
  /// @param keys empty to evict everything and end the lease
  synchronized void recall(List<Long> keys) {
    recalls.increment();
    if (keys.isEmpty()) {
      endLease();
      return;
    }
    invalidateInFlight(new HashSet<>(keys));
    keys.forEach(responses::removeAll);
  }

  /// Evicts undelegated entries after a possible local mutation, to guarantee read-your-writes.
  /// Affected delegated entries have already been recalled.
  void afterMutation() {
    if (stalenessNanos == 0) {
      return;
    }
    synchronized (this) {
      long now = nanoClock.getAsLong();
      inFlight.forEach(pending -> pending.concurrentMutation = true);
      responses.all().stream()
          .filter(entry -> !lease.covers(entry, now))
          .forEach(responses::remove);
    }
  }

  /// Ends the lease, unless an external cache may still serve entries and therefore needs recalls.
  synchronized boolean tryEndLease() {
    if (externalLeaseUntilNanos - nanoClock.getAsLong() > 0) {
      return false;
    }
    endLease();
    return true;
  }

  /// Ends the lease and clears the cache.
  synchronized void endLease() {
    lease = Lease.NONE;
    responses.clear();
    localNames.clear();
  }

  /// Cache counters and current size.
  record Counts(long hits, long misses, long recalls, long bytes) {}

  synchronized Counts counts() {
    return new Counts(hits.sum(), misses.sum(), recalls.sum(), responses.bytes());
  }
}
