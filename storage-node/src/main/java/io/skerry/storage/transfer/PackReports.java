package io.skerry.storage.transfer;

import io.skerry.proto.types.ChunkId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The packs that were found missing or corrupt, until their metadata group has been told. The
/// group has a worker check each one. Thread-safe.
public final class PackReports {
  /// Readers retry much more often than this.
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// Also the number that a leader accepts per heartbeat.
  private static final int MAX_PACKS = 256;

  private final LongSupplier nanoClock;
  private final Set<ChunkId> pending = new LinkedHashSet<>();
  private final SequencedMap<ChunkId, Long> reportedAtNanos = new LinkedHashMap<>();

  /// @param nanoClock a monotonic clock
  public PackReports(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Adds a pack unless it was reported recently or too many are pending.
  public synchronized void add(ChunkId pack) {
    Long last = reportedAtNanos.get(pack);
    if (pending.size() < MAX_PACKS
        && (last == null || nanoClock.getAsLong() - last >= REPEAT_NANOS)) {
      pending.add(pack);
    }
  }

  /// Returns the packs to report to a metadata group.
  public synchronized List<ChunkId> pending(int group) {
    return pending.stream().filter(pack -> pack.group() == group).toList();
  }

  /// Records that the leader has received these packs.
  public synchronized void markReported(List<ChunkId> packs) {
    for (ChunkId pack : packs) {
      pending.remove(pack);
      reportedAtNanos.putLast(pack, nanoClock.getAsLong());
      if (reportedAtNanos.size() > MAX_PACKS) {
        reportedAtNanos.pollFirstEntry();
      }
    }
  }
}
