package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.storage.chunk.IncomingChunkValidator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Moves the chunks of a frozen segment to open segments. A chunk's row changes only after its copy
/// is durable, so a crash at any point loses nothing.
final class SegmentRewriter {
  private static final int RUN_BYTES = 256 * 1024;

  private final RocksChunkStore store;
  private final BooleanSupplier stopping;

  SegmentRewriter(RocksChunkStore store, BooleanSupplier stopping) {
    this.store = store;
    this.stopping = stopping;
  }

  /// Moves all intact chunks. Corrupt ones stay, because they may be last replicas (P6), and are
  /// reported to the scrubber.
  ///
  /// @return whether no chunk remains in the segment
  boolean evacuate(long segment) {
    Deque<StoredChunk> remaining = new ArrayDeque<>(chunksIn(segment));
    if (remaining.isEmpty()) {
      return true;
    }
    while (!remaining.isEmpty() && !stopping.getAsBoolean()) {
      fillSegment(remaining);
    }
    // Otherwise, corruption of the write-ahead log could revert old rows to the deleted segment.
    if (store.segments().isSealed(segment)) {
      store.database().flush();
    }
    return chunksIn(segment).isEmpty();
  }

  private List<StoredChunk> chunksIn(long segment) {
    return store.database().readIndex(it -> Ledger.members(it, segment)).values().stream()
        .flatMap(key -> store.reader().locate(key).stream())
        .filter(stored -> stored.location().segment() == segment)
        .toList();
  }

  private void fillSegment(Deque<StoredChunk> remaining) {
    Segments segments = store.segments();
    SegmentWriter target = segments.acquire();
    boolean recorded = false;
    try {
      List<CommitLoop.Change> moves = new ArrayList<>();
      do {
        moves.add(copy(remaining.remove(), target));
      } while (!remaining.isEmpty() && !segments.isFull(target) && !stopping.getAsBoolean());
      target.sync();
      CommitLoop.Change all =
          update -> {
            for (CommitLoop.Change move : moves) {
              move.applyTo(update);
            }
          };
      store.commits().submit(all).join();
      recorded = true;
    } finally {
      segments.release(target, recorded);
    }
  }

  private CommitLoop.Change copy(StoredChunk stored, SegmentWriter target) {
    ChunkRecord chunk = stored.chunk();
    var validator = new IncomingChunkValidator(chunk.blockBytes());
    int total = BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    int step = Math.max(1, RUN_BYTES / chunk.blockBytes());
    for (int block = 0; block < total; block += step) {
      EncryptedRun run;
      try {
        run = store.read(chunk, block, Math.min(step, total - block));
      } catch (ChunkRefusedException e) {
        e.rethrowUnlessCorruption();
        if (store.find(chunk.key()).isPresent()) {
          store.markSuspect(chunk.key());
        }
        Location partial = target.endChunk();
        return update -> update.discard(partial);
      }
      target.append(validator.accept(run));
      store.release(run);
    }
    Location copy = target.endChunk();
    return update -> update.move(stored, copy);
  }
}
