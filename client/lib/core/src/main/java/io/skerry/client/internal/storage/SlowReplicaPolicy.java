package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.ChunkReplica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Decides when an upload stops waiting for a slow replica (ADR 0022). A replica *lags* while the
/// writer waits for it although a write quorum has accepted all frames. Reads no clock; guarded by
/// the upload's monitor.
final class SlowReplicaPolicy {
  /// Allows for the fsync that precedes a receipt.
  static final long RECEIPT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Interval at which a blocked writer checks for lagging replicas.
  static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long SUSPECT_STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STRAGGLER_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long SUSPECT_STRAGGLER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// Timeout for a nearby replica outside the quorum; keeps application stalls below two seconds.
  private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /// Total lag allowed per chunk. Generous, because the slowest healthy replica also lags most of
  /// the time.
  private static final long LAG_IN_CHUNK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final boolean waitForAllReplicas;

  /// If the client's site is unknown, replicas that seem nearby may all be behind a high-latency
  /// link.
  private final boolean siteKnown;

  private final Set<Integer> shortTimeoutNodes;
  private final List<ChunkReplica> nearby;
  private final Map<Integer, Long> lagInWait = new HashMap<>();
  private final Map<Integer, Long> lagInChunk = new HashMap<>();

  /// @param site the client's site; if empty, replicas count as nearby when they all share one site
  SlowReplicaPolicy(
      List<ChunkReplica> members,
      UploadRequirements requirements,
      Set<Integer> suspects,
      String site) {
    this.waitForAllReplicas = requirements.waitForAllReplicas();
    this.siteKnown = !site.isEmpty();
    var healthy = members.stream().filter(it -> it.up() && !suspects.contains(it.node()));
    // If the quorum needs suspect nodes, short timeouts for them would fail every attempt.
    this.shortTimeoutNodes = requirements.quorum().isMetBy(healthy) ? suspects : Set.of();
    boolean oneSite = members.stream().map(ChunkReplica::site).distinct().count() == 1;
    this.nearby =
        members.stream().filter(it -> siteKnown ? it.site().equals(site) : oneSite).toList();
  }

  /// Returns the timeout for a replica that accepts no data, whether or not the quorum needs it.
  long stallNanos(ChunkReplica member) {
    return shortTimeoutNodes.contains(member.node()) ? SUSPECT_STALL_NANOS : STALL_NANOS;
  }

  /// Returns how long to wait for a replica's receipt after the quorum is reached.
  long stragglerNanos(ChunkReplica member) {
    if (!member.up()) {
      return 0;
    }
    if (shortTimeoutNodes.contains(member.node())) {
      return SUSPECT_STRAGGLER_NANOS;
    }
    return nearby.contains(member) ? NEAR_NANOS : STRAGGLER_NANOS;
  }

  /// Returns whether a replica may be dropped for lagging, and not only for stalling.
  boolean isDroppable(ChunkReplica member) {
    return !waitForAllReplicas && (!member.up() || nearby.contains(member));
  }

  /// Records that the writer has started waiting for queue space.
  void beginWait() {
    lagInWait.clear();
  }

  /// Adds lag since the last check. The amount is capped, because this process may itself have been
  /// paused.
  void recordLag(ChunkReplica member, long nanos) {
    long counted = Math.min(nanos, 2 * POLL_NANOS);
    lagInWait.merge(member.node(), counted, Long::sum);
    lagInChunk.merge(member.node(), counted, Long::sum);
  }

  /// Returns whether a droppable replica has exceeded its lag allowance.
  boolean hasExceededLag(ChunkReplica member) {
    return !member.up()
        || lagInWait.getOrDefault(member.node(), 0L) >= Math.min(NEAR_NANOS, stallNanos(member))
        || (siteKnown && lagInChunk.getOrDefault(member.node(), 0L) >= LAG_IN_CHUNK_NANOS);
  }
}
