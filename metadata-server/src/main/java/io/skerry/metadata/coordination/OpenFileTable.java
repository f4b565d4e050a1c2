package io.skerry.metadata.coordination;

import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Tracks open-file leases in the leader's memory: the files that each session has open, and
/// unreferenced chunks that clients are still reading. A lease expires unless the client renews it.
/// A new leader treats every file and chunk as leased for one TTL, unless the metadata group has no
/// sessions (ADR 0011). Thread-safe.
public final class OpenFileTable implements OpenFileLeases {
  /// Maximum number of (file, session) leases. While the table overflows, everything is treated as
  /// leased.
  static final int MAX_FILES = 500_000;

  static final int MAX_CHUNKS = 2_000_000;

  /// How long re-encryption waits for a client that stopped responding with a file open.
  private static final Duration MAX_LAPSE = Duration.ofMinutes(10);

  /// Heap needed for each lease, so that files take at most an eighth of it and chunks a sixteenth.
  private static final int HEAP_BYTES_PER_LEASE = 1_536;

  private final long maxFiles;
  private final long maxChunks;
  private final Duration ttl;
  private final LongSupplier nanoClock;
  private final Map<File, Map<Long, Lease>> files = new ConcurrentHashMap<>();
  private final AtomicInteger leaseCount = new AtomicInteger();
  private final Map<ChunkId, Long> chunks = new ConcurrentHashMap<>();
  private final Map<File, Long> oldKeyWriters = new ConcurrentHashMap<>();
  private final Map<File, Lapse> lapsed = new ConcurrentHashMap<>();

  /// End of the grace period in which clients may not yet have reported to a new leader.
  private volatile long graceUntilNanos;

  private volatile long fullUntilNanos;

  private record File(int namespace, InodeId inode) {}

  /// @param reopened whether the session opened the file again while it had a lease. A close
  ///   notification may predate that open, so such a lease ends only by expiry.
  /// @param closed whether such a notification is the latest event
  private record Lease(long untilNanos, boolean reopened, boolean closed) {
    boolean hasLapsed(long nowNanos) {
      return !closed && untilNanos - nowNanos <= 0;
    }
  }

  /// A lease that expired while its client was silent, as during a suspend.
  ///
  /// @param resumedNanos when the client was heard from again
  private record Lapse(long session, long sinceNanos, OptionalLong resumedNanos) {}

  /// @param ttl how long a lease lasts without renewal
  /// @param heapBytes the server's heap size, which bounds the number of leases
  public OpenFileTable(Duration ttl, LongSupplier nanoClock, long heapBytes) {
    this.maxFiles = Math.min(MAX_FILES, heapBytes / HEAP_BYTES_PER_LEASE);
    this.maxChunks = Math.min(MAX_CHUNKS, heapBytes / HEAP_BYTES_PER_LEASE);
    this.ttl = ttl;
    this.nanoClock = nanoClock;
    this.graceUntilNanos = nanoClock.getAsLong();
    this.fullUntilNanos = graceUntilNanos;
  }

  /// Resets the table when this replica becomes leader.
  ///
  /// @param hasSessions whether any session exists; if none does, no grace period is needed
  public void onLeaderStart(boolean hasSessions) {
    long now = nanoClock.getAsLong();
    graceUntilNanos = hasSessions ? now + ttl.toNanos() : now;
    fullUntilNanos = now;
    files.keySet().forEach(file -> updateHolders(file, holders -> Map.of()));
    chunks.clear();
    oldKeyWriters.clear();
    lapsed.clear();
  }

  /// Returns whether the table may be incomplete, so that everything must be treated as leased.
  public boolean isInGracePeriod() {
    long now = nanoClock.getAsLong();
    return graceUntilNanos - now > 0 || fullUntilNanos - now > 0;
  }

  @Override
  public long ttlMillis() {
    return ttl.toMillis();
  }

  @Override
  public boolean isLeased(int namespace, InodeId inode) {
    if (isInGracePeriod()) {
      return true;
    }
    Map<Long, Lease> holders = files.get(new File(namespace, inode));
    return holders != null && hasUnexpiredLease(holders);
  }

  private boolean hasUnexpiredLease(Map<Long, Lease> holders) {
    long now = nanoClock.getAsLong();
    for (Lease lease : holders.values()) { // hot path: runs for every purged file
      if (lease.untilNanos() - now > 0) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void recordOpen(int namespace, InodeId inode, long session) {
    putLease(new File(namespace, inode), session, /* opens= */ true);
  }

  @Override
  public void recordCreate(int namespace, InodeId inode, long session) {
    File file = new File(namespace, inode);
    if (files.containsKey(file)) {
      updateHolders(file, holders -> Map.of());
    }
    recordOpen(namespace, inode, session);
  }

  @Override
  public boolean isShared(int namespace, InodeId inode) {
    Map<Long, Lease> holders = files.getOrDefault(new File(namespace, inode), Map.of());
    return holders.size() > 1 || holders.values().stream().anyMatch(Lease::reopened);
  }

  @Override
  public void recordOldKeyWriter(int namespace, InodeId inode) {
    File file = new File(namespace, inode);
    if (files.containsKey(file)) {
      oldKeyWriters.put(file, newExpiryNanos());
    }
  }

  @Override
  public boolean hasOldKeyWriter(int namespace, InodeId inode) {
    File file = new File(namespace, inode);
    long now = nanoClock.getAsLong();
    return isInGracePeriod()
        || (oldKeyWriters.getOrDefault(file, now) - now > 0 && isLeased(namespace, inode))
        || files.getOrDefault(file, Map.of()).values().stream().anyMatch(it -> it.hasLapsed(now))
        || lapsed.containsKey(file);
  }

  /// Renews a session's lease on an open file.
  public void renew(int namespace, InodeId inode, long session) {
    putLease(new File(namespace, inode), session, /* opens= */ false);
  }

  private void putLease(File file, long session, boolean opens) {
    if (leaseCount.get() >= maxFiles && !files.getOrDefault(file, Map.of()).containsKey(session)) {
      fullUntilNanos = newExpiryNanos();
      return;
    }
    updateHolders(
        file,
        holders -> {
          Lease before = holders.get(session);
          Lease lease =
              new Lease(
                  newExpiryNanos(),
                  before != null && (opens || before.reopened()),
                  /* closed= */ false);
          if (holders.isEmpty() || (holders.size() == 1 && holders.containsKey(session))) {
            return Map.of(session, lease); // compact map for the common case
          }
          Map<Long, Lease> updated = new HashMap<>(holders);
          updated.put(session, lease);
          return updated;
        });
  }

  /// Releases a session's lease on a file that it has closed.
  public void closed(int namespace, InodeId inode, long session) {
    updateHolders(
        new File(namespace, inode),
        holders -> {
          Map<Long, Lease> remaining = new HashMap<>(holders);
          Lease lease = remaining.remove(session);
          if (lease != null && lease.reopened()) {
            remaining.put(
                session, new Lease(lease.untilNanos(), /* reopened= */ true, /* closed= */ true));
          }
          return remaining;
        });
  }

  private void removeLeases(File file, Predicate<Map.Entry<Long, Lease>> filter) {
    updateHolders(
        file,
        holders -> {
          Map<Long, Lease> remaining = new HashMap<>(holders);
          remaining.entrySet().removeIf(filter);
          return remaining;
        });
  }

  /// Updates a file's holders by copy-on-write, because readers take no lock.
  private void updateHolders(File file, UnaryOperator<Map<Long, Lease>> updater) {
    files.compute(
        file,
        (same, holders) -> {
          Map<Long, Lease> before = holders == null ? Map.of() : holders;
          Map<Long, Lease> after = updater.apply(before);
          leaseCount.addAndGet(after.size() - before.size());
          return after.isEmpty() ? null : after;
        });
  }

  /// Returns the number of open files of each session. Visits every lease.
  public Map<Long, Integer> countBySession() {
    long now = nanoClock.getAsLong();
    Map<Long, Integer> counts = new HashMap<>();
    for (Map<Long, Lease> holders : files.values()) {
      holders.forEach((session, lease) -> {
        if (!lease.closed() && lease.untilNanos() - now > 0) {
          counts.merge(session, 1, Integer::sum);
        }
      });
    }
    return counts;
  }

  /// Renews the leases on chunks that a client is still reading.
  public void renewChunks(List<ChunkId> chunkIds) {
    if (chunks.size() + chunkIds.size() > maxChunks) {
      fullUntilNanos = newExpiryNanos();
      return;
    }
    long until = newExpiryNanos();
    chunkIds.forEach(chunk -> chunks.put(chunk, until));
  }

  /// Returns whether a client may still be reading the chunk.
  public boolean isChunkLeased(ChunkId chunk) {
    Long until = chunks.get(chunk);
    return isInGracePeriod() || (until != null && until - nanoClock.getAsLong() > 0);
  }

  /// Removes expired leases.
  ///
  /// @param isSilent whether a session exists but its client has not been heard from lately
  public void sweep(LongPredicate isSilent) {
    long now = nanoClock.getAsLong();
    lapsed.replaceAll((_, it) ->
        it.resumedNanos().isPresent() || isSilent.test(it.session())
            ? it
            : new Lapse(it.session(), it.sinceNanos(), OptionalLong.of(now)));
    // A client that has resumed gets one TTL to renew its files.
    lapsed
        .values()
        .removeIf(it ->
            now - it.sinceNanos() >= MAX_LAPSE.toNanos()
                || now - it.resumedNanos().orElse(now) >= ttl.toNanos());
    oldKeyWriters.values().removeIf(until -> until - now <= 0);
    chunks.values().removeIf(until -> until - now <= 0);
    Predicate<Map.Entry<Long, Lease>> expired = holder -> holder.getValue().untilNanos() - now <= 0;
    files.forEach((file, holders) -> {
      if (holders.entrySet().stream().anyMatch(expired)) {
        holders.forEach((session, lease) -> {
          if (lease.hasLapsed(now) && isSilent.test(session) && lapsed.size() < maxFiles) {
            lapsed.put(file, new Lapse(session, now, OptionalLong.empty()));
          }
        });
        removeLeases(file, expired);
      }
    });
  }

  private long newExpiryNanos() {
    return nanoClock.getAsLong() + ttl.toNanos();
  }
}
