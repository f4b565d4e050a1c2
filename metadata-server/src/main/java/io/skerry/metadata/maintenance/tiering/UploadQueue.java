package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Groups the chunks that an external store lacks into packs, in commit order, because data that is
/// written together tends to be deleted together. Not thread-safe.
final class UploadQueue {
  static final int MAX_CHUNKS = 1_000;
  static final int PACK_BYTES = 32 << 20;

  /// A chunk of this size is worth a request of its own, and can then be deleted on its own.
  static final int LARGE_CHUNK_BYTES = 8 << 20;

  /// A partial pack is sent when its oldest chunk has waited this long...
  private static final Duration MAX_DELAY = Duration.ofMinutes(5);

  /// ... or when no chunk has been added for `keep-local`, within these bounds.
  private static final Duration MIN_IDLE = Duration.ofSeconds(3);

  private static final Duration MAX_IDLE = Duration.ofSeconds(10);

  /// Interval at which scans start over, to find the chunks of failed uploads.
  private static final Duration RESCAN = Duration.ofSeconds(30);

  private static final int MAX_ROWS = 4 * MAX_CHUNKS;

  private final Map<Integer, ScanCursors> cursorsByStore = new HashMap<>();
  private final Predicate<ChunkId> busy;
  private long restartedMillis;
  private int turn;

  /// The chunks of one tier that one store should receive.
  ///
  /// @param idleMillis see [#MIN_IDLE]; 0 if a backup is waiting
  private record Source(int store, TierTotal tier, long idleMillis) {}

  /// @param busy selects the chunks that are being uploaded, or could not be read recently
  UploadQueue(Predicate<ChunkId> busy) {
    this.busy = busy;
  }

  /// Returns the next pack to write. Sources take turns.
  Optional<PackJob> next(StateReader state, StoreAccess access, long nowMillis) {
    if (Math.abs(nowMillis - restartedMillis) > RESCAN.toMillis()) {
      restartedMillis = nowMillis;
      cursorsByStore.clear();
    }
    List<Source> sources =
        sources(state)
            .filter(it -> access.permits(state, it.tier().namespace(), it.store()))
            .toList();
    for (int i = 0; i < sources.size(); i++) {
      Optional<PackJob> job =
          fill(state, sources.get(Math.floorMod(++turn, sources.size())), nowMillis);
      if (job.isPresent()) {
        return job;
      }
    }
    return StoredCopies.pins(state).uploading().stream()
        .filter(BackupPins.Pin::retainsChunks)
        .flatMap(pin -> fillWithDeleted(state, access, pin).stream())
        .findFirst();
  }

  private static Stream<Source> sources(StateReader state) {
    List<Integer> backups =
        StoredCopies.pins(state).uploading().stream()
            .map(BackupPins.Pin::store)
            .distinct()
            .toList();
    List<Source> sources = new ArrayList<>();
    for (TierTotal tier : state.scanAll(TierTotal.all())) {
      backups.forEach(store -> sources.add(new Source(store, tier, 0)));
      state
          .get(Namespace.key(tier.namespace()))
          .flatMap(Namespace::tiering)
          .filter(it -> !backups.contains(it.store()))
          .ifPresent(it -> sources.add(new Source(it.store(), tier, idleMillis(it))));
    }
    return sources.stream().filter(it -> it.tier().tier().canBeCopiedTo(it.store()));
  }

  private static long idleMillis(Namespace.Tiering tiering) {
    return Math.clamp(
        tiering.keepLocal().orElse(MAX_IDLE).toMillis(), MIN_IDLE.toMillis(), MAX_IDLE.toMillis());
  }

  private Optional<PackJob> fill(StateReader state, Source source, long nowMillis) {
    ScanCursors cursors = cursors(source.store());
    RowRange<TierIndex> range = source.tier().entries();
    List<TierIndex> page = state.scan(cursors.rest(range), MAX_ROWS);
    List<TierIndex> small = new ArrayList<>();
    long bytes = 0;
    for (TierIndex entry : page) {
      if (busy.test(entry.chunk())) {
        continue;
      }
      if (entry.length() >= LARGE_CHUNK_BYTES) {
        if (small.isEmpty()) {
          cursors.advance(range, entry);
        }
        return write(source, List.of(entry));
      }
      small.add(entry);
      bytes += entry.length();
      if (small.size() == MAX_CHUNKS || bytes >= PACK_BYTES) {
        cursors.advance(range, entry);
        return write(source, small);
      }
    }
    if (page.size() == MAX_ROWS) {
      cursors.advance(range, page.getLast());
      return write(source, small);
    }
    cursors.restart(range);
    // Distances, because a wrong clock or a recall can date a chunk in the future.
    boolean due =
        !small.isEmpty()
            && (Math.abs(nowMillis - small.getLast().committedAtMillis()) >= source.idleMillis()
                || nowMillis - small.getFirst().committedAtMillis() >= MAX_DELAY.toMillis());
    return due ? write(source, small) : Optional.empty();
  }

  private static Optional<PackJob> write(Source source, List<TierIndex> entries) {
    List<ChunkId> chunks = entries.stream().map(TierIndex::chunk).toList();
    return chunks.isEmpty()
        ? Optional.empty()
        : Optional.of(new PackJob.Write(source.store(), source.tier().namespace(), chunks));
  }

  /// Returns a pack of the chunks that were deleted while a backup was reading the metadata.
  private Optional<PackJob> fillWithDeleted(
      StateReader state, StoreAccess access, BackupPins.Pin pin) {
    List<Chunk> chunks = new ArrayList<>();
    long bytes = 0;
    for (RetainedChunk row :
        cursors(pin.store()).nextPage(state, RetainedChunk.since(pin.backup()), MAX_CHUNKS)) {
      Chunk chunk = state.get(Chunk.key(row.chunk())).orElseThrow();
      if (chunk.tier().canBeCopiedTo(pin.store())
          && !busy.test(chunk.id())
          && access.permits(state, chunk.namespace(), pin.store())
          && (chunks.isEmpty()
              || (chunk.namespace() == chunks.getFirst().namespace()
                  && bytes + chunk.length() <= PACK_BYTES))) {
        chunks.add(chunk);
        bytes += chunk.length();
      }
    }
    return chunks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PackJob.Write(
                pin.store(),
                chunks.getFirst().namespace(),
                chunks.stream().map(Chunk::id).toList()));
  }

  private ScanCursors cursors(int store) {
    return cursorsByStore.computeIfAbsent(store, _ -> new ScanCursors());
  }
}
