package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Derives compaction candidates from the extents that a command changes. A region is marked if
/// there are many small extents near a write, or if one of its chunks becomes mostly dead. Only
/// every 16th version of a file is checked for small extents, which keeps the overhead on writes
/// negligible.
public final class Fragmentation {
  private static final int CHECK_INTERVAL = 16;

  /// Number of consecutive small extents that makes a region a candidate.
  private static final int MIN_SMALL_EXTENTS = 32;

  /// Excess of dead over live bytes in a chunk that makes a region a candidate.
  private static final long DEAD_BYTES = 512L << 10;

  /// Backpressure: a region with more extents than this (about 3 KiB each) accepts only one
  /// fragmenting write per {@link #THROTTLE_MILLIS}, so that compaction can keep up.
  static final int THROTTLE_EXTENTS = 20_000;

  private static final int THROTTLE_MILLIS = 50;

  private final Map<RowKey<CompactionCandidate>, Growth> regions = new TreeMap<>();

  /// For each affected chunk, one extent that referenced it before the command.
  private final Map<ChunkId, Extent> before = new TreeMap<>();

  /// A command's effect on a region: the change in extent count and the first small extent added.
  private static final class Growth {
    final CompactionCandidate candidate;
    int extentDelta;
    Optional<Extent> small = Optional.empty();

    Growth(Extent extent) {
      candidate =
          new CompactionCandidate(
              extent.namespace(),
              extent.inode(),
              CompactionCandidate.regionOf(extent.offset()),
              0,
              0);
    }
  }

  /// Records that an extent was added, modified or deleted.
  public void recordChange(Optional<Extent> previous, Optional<Extent> current) {
    if (previous.equals(current)) {
      return;
    }
    previous.ifPresent(extent -> before.put(extent.chunk(), extent));
    Growth growth = growth(current.or(() -> previous).orElseThrow());
    growth.extentDelta += (current.isPresent() ? 1 : 0) - (previous.isPresent() ? 1 : 0);
    if (growth.small.isEmpty()) {
      growth.small = current.filter(extent -> extent.length() < CompactionRange.EXTENT_COST_BYTES);
    }
  }

  private Growth growth(Extent extent) {
    RowKey<CompactionCandidate> key =
        CompactionCandidate.key(
            extent.namespace(), extent.inode(), CompactionCandidate.regionOf(extent.offset()));
    return regions.computeIfAbsent(key, any -> new Growth(extent));
  }

  /// Writes the compaction candidates.
  ///
  /// @param base the state before the command
  /// @return a RETRY outcome if the command is throttled
  public Optional<Outcome> mark(Overlay overlay, StateReader base) {
    for (Growth growth : regions.values()) {
      RowKey<Inode> key = Inode.key(growth.candidate.namespace(), growth.candidate.inode());
      Optional<Inode> file = overlay.get(key).or(() -> base.get(key));
      boolean many = Math.abs(growth.extentDelta) >= CHECK_INTERVAL;
      if (file.isPresent() && (many || file.get().version() >= CHECK_INTERVAL)) {
        if (overlay.get(key).filter(Inode::isAccessibleById).isEmpty()) {
          overlay.get(growth.candidate.key()).ifPresent(mark -> overlay.delete(mark.key()));
        } else if (mark(overlay, file.get(), growth)) {
          return Optional.of(throttled());
        }
      }
    }
    markDead(overlay, base);
    return Optional.empty();
  }

  private static Outcome throttled() {
    return Outcome.rejected(
        ErrorCode.RETRY,
        "this part of the file is heavily fragmented; writes are limited to one every "
            + THROTTLE_MILLIS
            + " ms until it has been compacted");
  }

  /// @return whether the write must be throttled
  private static boolean mark(Overlay overlay, Inode file, Growth growth) {
    long now = TimeUnit.NANOSECONDS.toMillis(file.times().ctimeNanos());
    Optional<CompactionCandidate> existing = overlay.get(growth.candidate.key());
    if (existing.isPresent()) {
      return growth.extentDelta != 0
          && updateOrThrottle(overlay, existing.get(), growth.extentDelta, now);
    }
    boolean shouldCheck =
        growth.extentDelta >= CHECK_INTERVAL || file.version() % CHECK_INTERVAL == 0;
    if (shouldCheck && growth.small.filter(small -> isFragmented(overlay, small)).isPresent()) {
      overlay.put(growth.candidate.withNewExtents(MIN_SMALL_EXTENTS, now));
    }
    return false;
  }

  private static boolean updateOrThrottle(
      Overlay overlay, CompactionCandidate candidate, int extentDelta, long now) {
    // the clock may step back
    boolean recent = Math.abs(now - candidate.lastWriteMillis()) < THROTTLE_MILLIS;
    if (extentDelta > 0 && candidate.newExtents() > THROTTLE_EXTENTS && recent) {
      return true;
    }
    overlay.put(
        candidate.withNewExtents(
            Math.max(0, candidate.newExtents() + extentDelta),
            extentDelta > 0 ? now : candidate.lastWriteMillis()));
    return false;
  }

  /// Checks the neighborhood of a small extent, estimating how far to look back from its length.
  private static boolean isFragmented(StateReader state, Extent small) {
    long back = small.offset() - 2L * MIN_SMALL_EXTENTS * small.length();
    long from = Math.max(CompactionCandidate.regionOf(small.offset()), back);
    List<Extent> near =
        state.scan(Extent.from(small.namespace(), small.inode(), from), 3 * MIN_SMALL_EXTENTS);
    return CompactionRange.isFragmented(near, MIN_SMALL_EXTENTS);
  }

  /// Marks the regions in which this command made a chunk mostly dead.
  private void markDead(Overlay overlay, StateReader base) {
    for (RowKey<?> key : overlay.changed(Table.HISTORY).keySet()) {
      if (base.get(key).orElse(null) instanceof HistoryRow reclaimed
          && reclaimed.value().orElse(null) instanceof Extent extent) {
        before.put(extent.chunk(), extent);
      }
    }
    for (Optional<Row> row : List.copyOf(overlay.changed(Table.CHUNK).values())) {
      if (!(row.orElse(null) instanceof Chunk chunk && isMostlyDead(chunk))) {
        continue;
      }
      Optional<Extent> removed = Optional.ofNullable(before.get(chunk.id()));
      boolean wasMostlyLive =
          base.get(chunk.key()).filter(previous -> !isMostlyDead(previous)).isPresent();
      if (wasMostlyLive && removed.isPresent()) {
        markDead(overlay, removed.get());
      }
    }
  }

  private static boolean isMostlyDead(Chunk chunk) {
    return chunk.liveBytes() > 0 && chunk.length() - 2 * chunk.liveBytes() >= DEAD_BYTES;
  }

  private static void markDead(Overlay overlay, Extent removed) {
    CompactionCandidate candidate = new Growth(removed).candidate;
    Optional<Inode> file =
        overlay
            .get(Inode.key(candidate.namespace(), candidate.inode()))
            .filter(Inode::isAccessibleById);
    if (file.isPresent() && overlay.get(candidate.key()).isEmpty()) {
      overlay.put(
          candidate.withNewExtents(
              1, TimeUnit.NANOSECONDS.toMillis(file.get().times().ctimeNanos())));
    }
  }
}
