package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Rules for the copies of chunks in external stores (ADR 0048).
public final class StoredCopies {
  private StoredCopies() {}

  /// Returns whether the chunk has an intact copy in a pack that is not under suspicion.
  public static boolean hasSoundCopy(StateReader state, Chunk chunk) {
    return chunk.intactCopies().stream().anyMatch(range -> isSound(state, range));
  }

  /// Returns whether the pack of an intact copy is not under suspicion.
  public static boolean isSound(StateReader state, PackRange range) {
    return state
        .get(Pack.key(range.pack()))
        .filter(pack -> pack.isInUse() && pack.state() != Pack.State.SUSPECT)
        .isPresent();
  }

  /// Returns the chunks that have a copy in a pack.
  public static List<Chunk> chunksIn(StateReader state, ChunkId pack) {
    return state.scanAll(PackedChunk.of(pack)).stream()
        .map(entry -> state.get(Chunk.key(entry.chunk())).orElseThrow())
        .toList();
  }

  /// Returns the row whose copies can restore a replica: the chunk's or, for a shard, its parent's.
  /// Empty if it has no intact copy.
  public static Optional<Chunk> repairSource(StateReader state, Chunk chunk) {
    Chunk whole = chunk.partOf().flatMap(parent -> state.get(Chunk.key(parent))).orElse(chunk);
    return Optional.of(whole).filter(it -> !it.intactCopies().isEmpty());
  }

  /// Returns whether reading a chunk depends on an external store.
  public static boolean isOnlyInStores(StateReader state, Chunk chunk) {
    return chunk.isExternal()
        || (!chunk.copies().isEmpty()
            && chunk.shardSet().isEmpty()
            && ErasureCodedChunks.holders(state, chunk).isEmpty());
  }

  /// Returns whether a chunk has an intact copy, and too few of its replicas or shards are on nodes
  /// that are up. This includes a chunk that is being recalled.
  public static boolean shouldReadCopy(StateReader state, Chunk chunk) {
    return !chunk.copies().isEmpty()
        && !chunk.intactCopies().isEmpty()
        && switch (chunk.location()) {
          case INLINE, EXTERNAL -> true;
          case REPLICAS -> !hasReadableReplica(state, chunk);
          case SHARDS ->
              ErasureCodedChunks.shards(state, chunk).stream()
                      .filter(shard -> hasReadableReplica(state, shard))
                      .count()
                  < chunk.shardSet().orElseThrow().scheme().data();
        };
  }

  private static boolean hasReadableReplica(StateReader state, Chunk chunk) {
    PlacementGroup group = state.get(PlacementGroup.key(chunk.pg())).orElseThrow();
    for (PlacementGroup.Member member : group.members()) {
      // A member that is being replaced receives no chunks, and is not recorded as missing them.
      boolean expected =
          switch (member.state()) {
            case FULL -> true;
            case BACKFILLING -> chunk.epoch() >= member.since();
            case MOVING, LEAVING -> chunk.epoch() < member.since();
            case SURPLUS -> false;
          };
      if (expected
          && state.get(Node.key(member.node())).filter(Node::up).isPresent()
          && state.get(MissingReplica.key(member.node(), group.id(), chunk.id())).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /// Returns the copies to read, those in the namespace's own store first. Damaged copies are
  /// returned only if there is no other: some blocks may be intact, and the error names the store.
  public static List<PackRange> readOrder(Namespace namespace, Chunk chunk) {
    List<PackRange> intact = chunk.intactCopies();
    int own = namespace.tiering().map(Namespace.Tiering::store).orElse(0);
    return (intact.isEmpty() ? chunk.copies().stream().map(StoredCopy::range) : intact.stream())
        .sorted(Comparator.comparing(range -> range.store() != own))
        .toList();
  }

  /// Returns whether the namespace's policy keeps a chunk on storage nodes.
  public static boolean belongsOnNodes(Namespace namespace, Chunk chunk, long nowMillis) {
    return chunk.committedAtMillis() > evictionCutoffMillis(namespace, nowMillis);
  }

  /// Returns the commit time up to which the chunks of a namespace are evicted; negative if none
  /// is.
  public static long evictionCutoffMillis(Namespace namespace, long nowMillis) {
    return namespace
        .tiering()
        .flatMap(Namespace.Tiering::keepLocal)
        .map(age -> nowMillis - age.toMillis())
        .orElse(-1L);
  }

  /// Returns whether a pack is in the store that its namespace's `store` setting names.
  public static boolean isTieringStore(StateReader state, Pack pack) {
    return state
        .get(Namespace.key(pack.namespace()))
        .flatMap(Namespace::tiering)
        .filter(it -> it.store() == pack.store())
        .isPresent();
  }

  /// Returns whether tiering or backups need the copies in a pack.
  public static boolean isWanted(StateReader state, Pack pack) {
    return pins(state).usesStore(pack.store()) || isTieringStore(state, pack);
  }

  public static BackupPins pins(StateReader state) {
    return state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE);
  }

  /// Writes a chunk whose locations may have changed, and makes readers reload them.
  public static void update(Overlay state, Chunk before, Chunk after) {
    if (after.equals(before)) {
      return;
    }
    state.put(after);
    if (after.liveBytes() > 0 && (before.isExternal() || after.isExternal())) {
      state.add(Counter.Kind.RELOCATIONS, after.namespace(), 1);
    }
  }
}
