package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.history.Coverage;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// Contiguous extents that are worth rewriting as one chunk.
///
/// The cost is the number of bytes rewritten. The benefit is the dead bytes of the chunks that are
/// freed, plus {@link #EXTENT_COST_BYTES} per extent eliminated. Write amplification is therefore
/// proportional to the benefit, and large, fully live extents are never rewritten.
public record CompactionRange(List<Extent> extents) {
  /// Maximum number of extents per step. Replacing one changes several rows.
  public static final int MAX_EXTENTS = 1_024;

  /// Bounds the memory that a worker needs per chunk. Half the maximum chunk size suffices, because
  /// a large chunk is worth compacting only if less than half of it is live.
  public static final int MAX_BYTES = BlockLayout.MAX_CHUNK_BYTES / 2;

  static final long EXTENT_COST_BYTES = 256L << 10;

  /// Minimum net benefit, in bytes, that justifies the overhead of a task.
  private static final long MIN_GAIN = 512L << 10;

  /// The score of an extent that must not be part of any range.
  private static final long INELIGIBLE = Long.MIN_VALUE / 2;

  /// Maximum number of extents scanned per call.
  private static final int MAX_SCANNED = 8 * MAX_EXTENTS;

  public CompactionRange {
    extents = List.copyOf(extents);
  }

  public long start() {
    return extents.get(0).offset();
  }

  public long end() {
    return extents.get(extents.size() - 1).end();
  }

  public long bytes() {
    return end() - start();
  }

  /// The result of searching a region.
  ///
  /// @param next the offset at which to resume if nothing was found; the region's end if the search
  ///   is complete
  public record SearchResult(Optional<CompactionRange> found, long next) {}

  /// Searches a bounded part of a region for the next range to compact.
  ///
  /// @param chunkBytes the namespace's chunk size
  public static SearchResult search(
      StateReader state, CompactionCandidate candidate, int chunkBytes) {
    Optional<Inode> file = state.get(Inode.key(candidate.namespace(), candidate.inode()));
    if (file.filter(row -> FileKeys.isDestroyed(state, row.namespace(), row.fileKey()))
        .isPresent()) {
      return new SearchResult(Optional.empty(), candidate.end());
    }
    RowRange<Extent> remaining =
        Extent.from(candidate.namespace(), candidate.inode(), candidate.from());
    for (int scanned = 0; scanned < MAX_SCANNED; scanned += MAX_EXTENTS) {
      List<Extent> page = state.scan(remaining, MAX_EXTENTS);
      List<Extent> inside = page.stream().filter(e -> e.offset() < candidate.end()).toList();
      Optional<CompactionRange> found =
          best(inside, new Scorer(state, inside), Math.min(chunkBytes, MAX_BYTES));
      if (found.isPresent() || inside.size() < MAX_EXTENTS) {
        return new SearchResult(found, candidate.end());
      }
      remaining = remaining.after(page.get(page.size() - 1).key());
    }
    List<Extent> next = state.scan(remaining, 1);
    return new SearchResult(
        Optional.empty(), next.isEmpty() ? candidate.end() : next.get(0).offset());
  }

  /// Returns whether merging a run of these extents saves at least the cost of `minExtents`
  /// extents, ignoring dead bytes.
  static boolean isFragmented(List<Extent> extents, int minExtents) {
    return bestRun(extents, extent -> EXTENT_COST_BYTES - extent.length(), MAX_BYTES).bestRun
        >= minExtents * EXTENT_COST_BYTES;
  }

  private static Optional<CompactionRange> best(
      List<Extent> extents, ToLongFunction<Extent> scorer, int chunkBytes) {
    ScoredRun best = bestRun(extents, scorer, chunkBytes);
    return best.bestRun - EXTENT_COST_BYTES < MIN_GAIN
        ? Optional.empty()
        : Optional.of(new CompactionRange(extents.subList(best.from, best.to)));
  }

  private record ScoredRun(int from, int to, long bestRun) {}

  /// Returns the contiguous run with the highest total score that fits in one chunk.
  private static ScoredRun bestRun(
      List<Extent> extents, ToLongFunction<Extent> scorer, int chunkBytes) {
    ScoredRun best = new ScoredRun(0, 0, 0);
    int from = 0;
    long gain = 0;
    for (int i = 0; i < extents.size(); i++) {
      Extent extent = extents.get(i);
      boolean extendsRun =
          i > from
              && gain > 0
              && extents.get(i - 1).end() == extent.offset()
              && extent.end() - extents.get(from).offset() <= chunkBytes;
      if (!extendsRun) {
        from = i;
        gain = 0;
      }
      gain += extent.length() > MAX_BYTES ? INELIGIBLE : scorer.applyAsLong(extent);
      if (gain > best.bestRun) {
        best = new ScoredRun(from, i + 1, gain);
      }
    }
    return best;
  }

  /// Scores an extent by the benefit of rewriting it minus the cost.
  private static final class Scorer implements ToLongFunction<Extent> {
    private final Map<ChunkId, Chunk> chunks = new TreeMap<>();
    private final Map<ChunkId, Long> referencedBytes = new TreeMap<>();

    /// Whether each file key is destroyed, in which case workers cannot read its chunks.
    private final Map<Long, Boolean> keyDestroyed = new TreeMap<>();

    private final BackupPins backups;
    private final Set<ChunkId> preserved;

    Scorer(StateReader state, List<Extent> extents) {
      backups = state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE);
      preserved = preservedChunks(state, extents);
      for (Extent extent : extents) {
        referencedBytes.merge(extent.chunk(), (long) extent.length(), Long::sum);
        chunks.computeIfAbsent(extent.chunk(), id -> state.get(Chunk.key(id)).orElseThrow());
      }
      for (Chunk chunk : chunks.values()) {
        keyDestroyed.computeIfAbsent(
            chunk.fileKey(), key -> FileKeys.isDestroyed(state, chunk.namespace(), key));
      }
    }

    /// Returns the chunks of those extents that would become history rows if they were replaced.
    private static Set<ChunkId> preservedChunks(StateReader state, List<Extent> extents) {
      Set<ChunkId> found = new TreeSet<>();
      Optional<RestorePoint> point =
          extents.stream()
              .findFirst()
              .flatMap(first -> Coverage.of(state, first.namespace()).newest(first.key()));
      if (point.isPresent()) {
        GenerationReader past = new GenerationReader(state, point.get());
        extents.forEach(extent -> past.get(extent.key()).ifPresent(it -> found.add(it.chunk())));
      }
      return found;
    }

    /// Apportions a chunk's dead bytes among its live bytes. If the chunk is also referenced
    /// elsewhere, as by a clone, snapshot or backup, rewriting only duplicates the data.
    @Override
    public long applyAsLong(Extent extent) {
      Chunk chunk = Optional.ofNullable(chunks.get(extent.chunk())).orElseThrow();
      if (keyDestroyed.getOrDefault(chunk.fileKey(), false)) {
        return INELIGIBLE;
      }
      long live = chunk.liveBytes();
      boolean freesChunk =
          referencedBytes.getOrDefault(extent.chunk(), 0L) >= live
              && !backups.covers(extent.chunk())
              && !preserved.contains(extent.chunk());
      long dead = Math.max(0, chunk.length() - live);
      long freed = freesChunk ? dead * extent.length() / live : -extent.length();
      return EXTENT_COST_BYTES + freed - extent.length();
    }
  }
}
