package io.skerry.metadata.coordination;

import io.skerry.metadata.state.OpenFileLeases;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Tracks open-file leases in the leader's memory: the files that each session has open, and
/// unreferenced chunks that clients are still reading. A lease expires unless the client renews it.
/// A new leader treats every file and chunk as leased for one TTL, unless the metadata group has no
/// sessions (ADR 0029). Thread-safe.
public final class OpenFileTable implements OpenFileLeases {
  /// Maximum number of (file, session) leases. While the table overflows, everything is treated as
  /// leased.
  static final int MAX_FILES = 500_000;

  static final int MAX_CHUNKS = 2_000_000;

  private final Duration life;
  private final LongSupplier nanoClock;
  private final Map<File, Map<Long, Hold>> files = new ConcurrentHashMap<>();
  private final AtomicInteger holds = new AtomicInteger();
  private final Map<ChunkId, Long> chunks = new ConcurrentHashMap<>();

  /// End of the grace period in which clients may not yet have reported to a new leader.
  private volatile long unheardUntilNanos;

  private volatile long fullUntilNanos;

  private record File(int namespace, InodeId inode) {}

  /// @param reopened whether the session opened the file again while it had a lease. A close
  ///   notification may predate that open, so such a lease ends only by expiry.
  private record Hold(long untilNanos, boolean again) {}

  /// @param ttl how long a lease lasts without renewal
  public OpenFileTable(Duration life, LongSupplier nanoClock) {
    this.life = life;
    this.nanoClock = nanoClock;
    this.unheardUntilNanos = nanoClock.getAsLong();
    this.fullUntilNanos = unheardUntilNanos;
  }

  /// Resets the table when this replica becomes leader.
  ///
  /// @param hasSessions whether any session exists; if none does, no grace period is needed
  public void lead(boolean sessions) {
    long now = nanoClock.getAsLong();
    unheardUntilNanos = sessions ? now + life.toNanos() : now;
    fullUntilNanos = now;
    files.keySet().forEach(file -> change(file, holders -> Map.of()));
    chunks.clear();
  }

  /// Returns whether the table may be incomplete, so that everything must be treated as leased.
  public boolean unheard() {
    long now = nanoClock.getAsLong();
    return unheardUntilNanos - now > 0 || fullUntilNanos - now > 0;
  }

  @Override
  public long lifeMillis() {
    return life.toMillis();
  }

  @Override
  public boolean held(int namespace, InodeId inode) {
    if (unheard()) {
      return true;
    }
    Map<Long, Hold> holders = files.get(new File(namespace, inode));
    return holders != null && inForce(holders);
  }

  private boolean inForce(Map<Long, Hold> holders) {
    long now = nanoClock.getAsLong();
    for (Hold hold : holders.values()) { // hot path: runs for every purged file
      if (hold.untilNanos() - now > 0) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void opened(int namespace, InodeId inode, long session) {
    hold(new File(namespace, inode), session, /* opens= */ true);
  }

  @Override
  public void made(int namespace, InodeId inode, long session) {
    File file = new File(namespace, inode);
    if (files.containsKey(file)) {
      change(file, holders -> Map.of());
    }
    opened(namespace, inode, session);
  }

  @Override
  public boolean shared(int namespace, InodeId inode) {
    Map<Long, Hold> holders = files.getOrDefault(new File(namespace, inode), Map.of());
    return holders.size() > 1 || holders.values().stream().anyMatch(Hold::again);
  }

  /// Renews a session's lease on an open file.
  public void stated(int namespace, InodeId inode, long session) {
    hold(new File(namespace, inode), session, /* opens= */ false);
  }

  private void hold(File file, long session, boolean opens) {
    if (holds.get() >= MAX_FILES && !files.getOrDefault(file, Map.of()).containsKey(session)) {
      fullUntilNanos = end();
      return;
    }
    change(
        file,
        holders -> {
          Hold before = holders.get(session);
          Hold hold = new Hold(end(), before != null && (opens || before.again()));
          if (holders.isEmpty() || (holders.size() == 1 && holders.containsKey(session))) {
            return Map.of(session, hold); // compact map for the common case
          }
          Map<Long, Hold> more = new HashMap<>(holders);
          more.put(session, hold);
          return more;
        });
  }

  /// Releases a session's lease on a file that it has closed.
  public void closed(int namespace, InodeId inode, long session) {
    drop(
        new File(namespace, inode),
        holder -> holder.getKey() == session && !holder.getValue().again());
  }

  private void drop(File file, Predicate<Map.Entry<Long, Hold>> which) {
    change(
        file,
        holders -> {
          Map<Long, Hold> rest = new HashMap<>(holders);
          rest.entrySet().removeIf(which);
          return rest;
        });
  }

  /// Updates a file's holders by copy-on-write, because readers take no lock.
  private void change(File file, UnaryOperator<Map<Long, Hold>> how) {
    files.compute(
        file,
        (same, holders) -> {
          Map<Long, Hold> before = holders == null ? Map.of() : holders;
          Map<Long, Hold> after = how.apply(before);
          holds.addAndGet(after.size() - before.size());
          return after.isEmpty() ? null : after;
        });
  }

  /// Renews the leases on chunks that a client is still reading.
  public void keep(List<ChunkId> read) {
    if (chunks.size() + read.size() > MAX_CHUNKS) {
      fullUntilNanos = end();
      return;
    }
    long until = end();
    read.forEach(chunk -> chunks.put(chunk, until));
  }

  /// Returns whether a client may still be reading the chunk.
  public boolean kept(ChunkId chunk) {
    Long until = chunks.get(chunk);
    return unheard() || (until != null && until - nanoClock.getAsLong() > 0);
  }

  /// Removes expired leases.
  public void sweep() {
    long now = nanoClock.getAsLong();
    chunks.values().removeIf(until -> until - now <= 0);
    Predicate<Map.Entry<Long, Hold>> over = holder -> holder.getValue().untilNanos() - now <= 0;
    files.forEach(
        (file, holders) -> {
          if (holders.entrySet().stream().anyMatch(over)) {
            drop(file, over);
          }
        });
  }

  private long end() {
    return nanoClock.getAsLong() + life.toNanos();
  }
}
