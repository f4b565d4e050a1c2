package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.backup.ReleaseRetainedChunks;
import io.skerry.metadata.command.tiering.ForgetPacks;
import io.skerry.metadata.command.tiering.RecordPackRepair;
import io.skerry.metadata.command.tiering.ReleasePack;
import io.skerry.metadata.command.tiering.SuspectPacks;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Finds the copies and packs of a metadata group that are no longer needed. Each call reads a
/// bounded number of rows. Not thread-safe.
public final class PackCollector {
  private static final int PAGE_SIZE = 1_000;

  /// Limit on the packs per call whose chunks are examined, or whose objects are deleted.
  private static final int MAX_PACKS = 64;

  /// Maximum time for which a reader can delay the release of a deleted chunk.
  private static final Duration MAX_READ = Duration.ofDays(1);

  private final ScanCursors cursors = new ScanCursors();

  /// @param commands to submit in order
  /// @param deletable packs whose objects, and then rows, are to be deleted
  public record Step(List<Command> commands, List<Pack> deletable) {}

  /// Examines the next packs.
  ///
  /// @param removed selects the stores that were removed from the cluster
  /// @param graceMillis how long a retired pack stays for readers
  public Step next(StateReader state, IntPredicate removed, long nowMillis, long graceMillis) {
    List<Command> commands = new ArrayList<>();
    List<Pack> deletable = new ArrayList<>();
    int examined = 0;
    for (Pack pack : cursors.nextPage(state, Pack.all(), PAGE_SIZE)) {
      if (removed.test(pack.store()) && pack.state() == Pack.State.RETIRED) {
        commands.add(new ForgetPacks(List.of(pack.id())));
      } else if (ForgetPacks.isDeletable(state, pack, nowMillis, graceMillis)) {
        deletable.add(pack);
      } else if (ReleasePack.isDue(state, pack, nowMillis)) {
        commands.add(new ReleasePack(nowMillis, pack.id()));
      } else if (removed.test(pack.store())
          && pack.isInUse()
          && pack.state() != Pack.State.DAMAGED) {
        List<ChunkId> all =
            StoredCopies.chunksIn(state, pack.id()).stream().map(Chunk::id).toList();
        commands.add(new RecordPackRepair(nowMillis, pack.id(), pack.content(), all));
      } else if (!pack.isInUse() || StoredCopies.isWanted(state, pack)) {
        continue;
      } else {
        Optional.of(ReleasePack.unverifiedSuccessors(state, pack, nowMillis))
            .filter(packs -> !packs.isEmpty())
            .ifPresent(packs -> commands.add(new SuspectPacks(nowMillis, packs)));
      }
      if (++examined == MAX_PACKS) {
        cursors.advance(Pack.all(), pack);
        break;
      }
    }
    return new Step(commands, deletable);
  }

  /// Returns the command that releases deleted external chunks whose readers have finished.
  ///
  /// @param inUse whether a client may still be reading a chunk
  public Optional<Command> releaseUnread(
      StateReader state, Predicate<ChunkId> inUse, long nowMillis) {
    List<RetainedChunk> due = new ArrayList<>();
    for (RetainedChunk row :
        cursors.nextPage(state, RetainedChunk.forReaders(), ReleaseRetainedChunks.MAX_CHUNKS)) {
      long overdue =
          nowMillis - state.get(Chunk.key(row.chunk())).orElseThrow().committedAtMillis();
      if (overdue >= 0 && (overdue > MAX_READ.toMillis() || !inUse.test(row.chunk()))) {
        due.add(row);
      }
    }
    return due.isEmpty()
        ? Optional.empty()
        : Optional.of(new ReleaseRetainedChunks(nowMillis, due));
  }
}
