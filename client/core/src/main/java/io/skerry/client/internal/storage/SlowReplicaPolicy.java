package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.ChunkReplica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// How long one upload waits for which member (ADR 0096). A member *lags* while the writer waits
/// for it although enough others have taken all there is. Reads no clock; guarded by the upload.
final class SlowReplicaPolicy {
  /// A node syncs a chunk to disk before it answers.
  static final long RECEIPT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// A writer that waits for room looks so often whether a member lags.
  static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long STALL_OF_SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STRAGGLER_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long STRAGGLER_OF_SUSPECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// For a member near by that is not needed: an application shall not wait for two seconds.
  private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /// Long, since the slowest of healthy members lags most of the time, too.
  private static final long LAG_IN_CHUNK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final boolean allReceipts;

  /// Without a site, members that seem near may all be at the end of a long line.
  private final boolean sited;

  private final Set<Integer> hurried;
  private final List<ChunkReplica> near;
  private final Map<Integer, Long> lagInWait = new HashMap<>();
  private final Map<Integer, Long> lagInChunk = new HashMap<>();

  /// @param site of the client; if it is empty, members are near that are all at one site
  SlowReplicaPolicy(
      List<ChunkReplica> members, UploadRequirements terms, Set<Integer> suspects, String site) {
    this.allReceipts = terms.allReceipts();
    this.sited = !site.isEmpty();
    long trusted = members.stream().filter(it -> it.up() && !suspects.contains(it.node())).count();
    // Where the others alone are too few, hurrying the suspects would only fail every attempt.
    this.hurried = trusted >= terms.minReplicas() ? suspects : Set.of();
    boolean oneSite = members.stream().map(ChunkReplica::site).distinct().count() == 1;
    this.near = members.stream().filter(it -> sited ? it.site().equals(site) : oneSite).toList();
  }

  /// For a member that takes nothing, needed or not.
  long stallNanos(ChunkReplica member) {
    return hurried.contains(member.node()) ? STALL_OF_SUSPECT_NANOS : STALL_NANOS;
  }

  /// For a member's receipt after there are enough of others.
  long stragglerNanos(ChunkReplica member) {
    if (!member.up()) {
      return 0;
    }
    if (hurried.contains(member.node())) {
      return STRAGGLER_OF_SUSPECT_NANOS;
    }
    return near.contains(member) ? NEAR_NANOS : STRAGGLER_NANOS;
  }

  /// Whether a member is given up for lagging, too, and not only when it stalls.
  boolean dispensable(ChunkReplica member) {
    return !allReceipts && (!member.up() || near.contains(member));
  }

  /// The writer begins to wait for room for another frame.
  void beginWait() {
    lagInWait.clear();
  }

  /// The member has lagged since the last look. Of a look that came late little counts: this
  /// process may have stood still itself.
  void lagged(ChunkReplica member, long nanos) {
    long counted = Math.min(nanos, 2 * LOOK_NANOS);
    lagInWait.merge(member.node(), counted, Long::sum);
    lagInChunk.merge(member.node(), counted, Long::sum);
  }

  /// Whether a dispensable member that lags now is waited for no longer.
  boolean spent(ChunkReplica member) {
    return !member.up()
        || lagInWait.getOrDefault(member.node(), 0L) >= Math.min(NEAR_NANOS, stallNanos(member))
        || (sited && lagInChunk.getOrDefault(member.node(), 0L) >= LAG_IN_CHUNK_NANOS);
  }
}
