package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Removes a pack's copies that neither tiering nor a backup wants and that are not needed for
/// redundancy (P6), and retires the pack if none remains.
public record ReleasePack(long nowMillis, ChunkId pack) implements Command {
  /// How long after it was written or read a pack can be relied on as the only copy.
  public static final Duration VERIFIED_FOR = Duration.ofDays(1);

  /// Returns whether the command would change anything.
  public static boolean isDue(StateReader state, Pack pack, long nowMillis) {
    return switch (pack.state()) {
      case RETIRED -> false;
      case UPLOADING -> !StoredCopies.isWanted(state, pack);
      case STORED, SUSPECT, DAMAGED ->
          state.get(PackUsage.key(pack.id())).isEmpty()
              || !surplus(state, pack, nowMillis).isEmpty();
    };
  }

  private static List<Chunk> surplus(StateReader state, Pack pack, long nowMillis) {
    return StoredCopies.isWanted(state, pack)
        ? List.of()
        : StoredCopies.chunksIn(state, pack.id()).stream()
            .filter(chunk -> isSafeElsewhere(state, chunk, nowMillis))
            .toList();
  }

  private static boolean isSafeElsewhere(StateReader state, Chunk chunk, long nowMillis) {
    return switch (chunk.location()) {
      case INLINE -> true;
      case SHARDS -> ErasureCodedChunks.allShardsAvailable(state, chunk);
      case REPLICAS ->
          ErasureCodedChunks.availableReplicas(state, chunk)
              >= state.get(PlacementGroup.key(chunk.pg())).orElseThrow().replicas();
      case EXTERNAL -> successor(state, chunk).filter(it -> isVerified(it, nowMillis)).isPresent();
    };
  }

  /// Returns the packs that must be read before an unwanted pack can be released, because they are
  /// to hold the only copies of its chunks.
  public static List<ChunkId> unverifiedSuccessors(StateReader state, Pack pack, long nowMillis) {
    return StoredCopies.chunksIn(state, pack.id()).stream()
        .filter(Chunk::isExternal)
        .flatMap(chunk -> successor(state, chunk).stream())
        .filter(it -> !isVerified(it, nowMillis))
        .map(Pack::id)
        .distinct()
        .toList();
  }

  /// Returns the pack of a chunk's sound copy in its namespace's store.
  private static Optional<Pack> successor(StateReader state, Chunk chunk) {
    return chunk.intactCopies().stream()
        .flatMap(range -> state.get(Pack.key(range.pack())).stream())
        .filter(it -> it.state() != Pack.State.SUSPECT && StoredCopies.isTieringStore(state, it))
        .findFirst();
  }

  private static boolean isVerified(Pack pack, long nowMillis) {
    return nowMillis - pack.sinceMillis() < VERIFIED_FOR.toMillis();
  }

  @Override
  public Outcome execute(Overlay state) {
    Pack row = state.get(Pack.key(pack)).filter(it -> isDue(state, it, nowMillis)).orElse(null);
    if (row == null) {
      return Outcome.done();
    }
    for (Chunk chunk : surplus(state, row, nowMillis)) {
      List<StoredCopy> others =
          chunk.copies().stream().filter(it -> !it.pack().equals(pack)).toList();
      StoredCopies.update(state, chunk, chunk.withCopies(others));
    }
    if (state.get(PackUsage.key(pack)).isEmpty()) {
      long backup = row.isInUse() ? StoredCopies.pins(state).newest() : 0;
      state.put(row.withState(Pack.State.RETIRED, nowMillis).withNewestBackup(backup));
    }
    return Outcome.done();
  }
}
