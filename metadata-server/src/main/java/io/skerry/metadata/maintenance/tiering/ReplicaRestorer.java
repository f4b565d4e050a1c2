package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.command.tiering.RestoreReplicas;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Returns external chunks to the storage nodes when their namespace's policy asks for it: after a
/// recall, a restore, or a change of `store` or `keep-local`. Not thread-safe.
public final class ReplicaRestorer {
  /// Limits on the chunks that no node has fetched yet, which keep repairs and other namespaces
  /// from waiting behind a large recall.
  private static final int MAX_CHUNKS = 1_000;

  private static final long MAX_BYTES = 512L << 20;

  /// After this time, a chunk that cannot be fetched no longer holds back others.
  private static final Duration MAX_WAIT = Duration.ofMinutes(10);

  private final ScanCursors cursors = new ScanCursors();
  private final Map<ChunkId, Fetch> pending = new HashMap<>();
  private int turn;

  private record Fetch(int bytes, long sinceMillis) {}

  /// Returns the next command to submit, if any chunk is due.
  public Optional<RestoreReplicas> next(StateReader state, long nowMillis) {
    pending
        .entrySet()
        .removeIf(it ->
            Math.abs(nowMillis - it.getValue().sinceMillis()) > MAX_WAIT.toMillis()
                || state
                    .get(Chunk.key(it.getKey()))
                    .filter(
                        chunk -> !chunk.isExternal() && StoredCopies.isOnlyInStores(state, chunk))
                    .isEmpty());
    List<TierTotal> tiers =
        state.scanAll(TierTotal.all()).stream()
            .filter(it -> !it.tier().local() && !it.tier().isLost())
            .toList();
    for (int i = 0; i < tiers.size() && pending.size() < MAX_CHUNKS; i++) {
      TierTotal tier = tiers.get(Math.floorMod(++turn, tiers.size()));
      List<ChunkId> chunks =
          state
              .get(Namespace.key(tier.namespace()))
              .map(it -> select(state, it, tier, nowMillis))
              .orElse(List.of());
      if (!chunks.isEmpty()) {
        return Optional.of(new RestoreReplicas(nowMillis, tier.namespace(), chunks, nowMillis));
      }
    }
    return Optional.empty();
  }

  private List<ChunkId> select(
      StateReader state, Namespace namespace, TierTotal tier, long nowMillis) {
    long fromMillis = Math.max(0, StoredCopies.evictionCutoffMillis(namespace, nowMillis) + 1);
    RowRange<TierIndex> range =
        tier.entries()
            .startingAt(
                new TierIndex(namespace.id(), tier.tier(), fromMillis, new ChunkId(0, 0), 0).key());
    if (state.scan(range, 1).isEmpty()
        || RestoreReplicas.candidates(ClusterMap.of(state), namespace.policy()).isEmpty()) {
      return List.of();
    }
    long bytes = pending.values().stream().mapToLong(Fetch::bytes).sum();
    List<ChunkId> chunks = new ArrayList<>();
    for (TierIndex entry :
        bytes < MAX_BYTES ? cursors.nextPage(state, range, MAX_CHUNKS) : List.<TierIndex>of()) {
      if (RestoreReplicas.isDue(
          state, namespace, state.get(Chunk.key(entry.chunk())).orElseThrow(), nowMillis)) {
        chunks.add(entry.chunk());
        pending.put(entry.chunk(), new Fetch(entry.length(), nowMillis));
        bytes += entry.length();
      }
      if (pending.size() >= MAX_CHUNKS || bytes >= MAX_BYTES) {
        cursors.advance(range, entry);
        break;
      }
    }
    return chunks;
  }
}
