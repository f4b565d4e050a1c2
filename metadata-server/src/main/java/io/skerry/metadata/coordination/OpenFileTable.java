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

/// What clients have open, in the leader's memory only: files, by sessions, and single chunks that
/// are read though nothing refers to them any more. Clients say so again and again; what is not
/// said again in time is held no longer. A new leader, who has not heard of anybody yet, takes
/// everything as held for that time, unless there are no sessions (ADR 0029).
public final class OpenFileTable implements OpenFileLeases {
  /// Files, each counted for every session that holds it. More are not remembered; until there is
  /// room again everything is taken as held.
  static final int MAX_FILES = 500_000;

  static final int MAX_CHUNKS = 2_000_000;

  private final Duration life;
  private final LongSupplier nanoClock;
  private final Map<File, Map<Long, Hold>> files = new ConcurrentHashMap<>();
  private final AtomicInteger holds = new AtomicInteger();
  private final Map<ChunkId, Long> chunks = new ConcurrentHashMap<>();

  /// Until then not everybody has been heard; the clock begins anywhere.
  private volatile long unheardUntilNanos;

  private volatile long fullUntilNanos;

  private record File(int namespace, InodeId inode) {}

  /// @param again whether the session has opened the file while it held it. Its word that it has
  ///   closed the file may then be older than that, so the hold ends by time alone.
  private record Hold(long untilNanos, boolean again) {}

  /// @param life of a hold that is not stated again
  public OpenFileTable(Duration life, LongSupplier nanoClock) {
    this.life = life;
    this.nanoClock = nanoClock;
    this.unheardUntilNanos = nanoClock.getAsLong();
    this.fullUntilNanos = unheardUntilNanos;
  }

  /// This replica begins to lead.
  ///
  /// @param sessions whether there are any: only they hold something
  public void lead(boolean sessions) {
    long now = nanoClock.getAsLong();
    unheardUntilNanos = sessions ? now + life.toNanos() : now;
    fullUntilNanos = now;
    files.keySet().forEach(file -> change(file, holders -> Map.of()));
    chunks.clear();
  }

  /// Whether everything must be taken as held.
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
    for (Hold hold : holders.values()) { // asked for every file that is to be purged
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

  /// A session says that it still has the file open.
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
            return Map.of(session, hold); // the usual case, which costs the least memory
          }
          Map<Long, Hold> more = new HashMap<>(holders);
          more.put(session, hold);
          return more;
        });
  }

  /// A session no longer has the file open.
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

  /// Holders are read without a lock, so they are replaced and never changed.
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

  /// Somebody still reads these chunks.
  public void keep(List<ChunkId> read) {
    if (chunks.size() + read.size() > MAX_CHUNKS) {
      fullUntilNanos = end();
      return;
    }
    long until = end();
    read.forEach(chunk -> chunks.put(chunk, until));
  }

  /// Whether somebody may still read the chunk.
  public boolean kept(ChunkId chunk) {
    Long until = chunks.get(chunk);
    return unheard() || (until != null && until - nanoClock.getAsLong() > 0);
  }

  /// Forgets what was not stated again.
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
