package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Extents without a hole between them that are worth being written anew as one chunk. To write
/// bytes again costs as many; it gains the dead bytes of chunks that go with their last extent, and
/// each extent less is worth {@link #PIECE_BYTES}. So a file that is written here and there is
/// written again in proportion to what that brings, and one in large pieces never.
public record CompactionRange(List<Extent> extents) {
  /// Extents of one step: each costs a handful of rows when it is replaced.
  public static final int MAX_EXTENTS = 1_024;

  /// A worker keeps a chunk in memory while it is on its way. Of the largest chunks less than half
  /// is alive when they are worth it.
  public static final int MAX_BYTES = BlockLayout.MAX_CHUNK_BYTES / 2;

  static final long PIECE_BYTES = 256L << 10;

  /// What is left when the cost is taken off; less is not worth the calls.
  private static final long MIN_GAIN = 512L << 10;

  /// The worth of an extent that is part of no stretch.
  private static final long NEVER = Long.MIN_VALUE / 2;

  /// Extents looked at in one call.
  private static final int MAX_LOOKED_AT = 8 * MAX_EXTENTS;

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

  /// What a look at an area has found.
  ///
  /// @param next where to go on if it was nothing; the end of the area when that was all
  public record Look(Optional<CompactionRange> found, long next) {}

  /// Looks for the next stretch of an area, as far as one call may.
  ///
  /// @param chunkBytes what the namespace wants a chunk to have
  public static Look look(StateReader state, CompactionCandidate area, int chunkBytes) {
    Optional<Inode> file = state.get(Inode.key(area.namespace(), area.inode()));
    if (file.filter(row -> FileKeys.lost(state, row.namespace(), row.fileKey())).isPresent()) {
      return new Look(Optional.empty(), area.end());
    }
    RowRange<Extent> rest = Extent.from(area.namespace(), area.inode(), area.from());
    for (int seen = 0; seen < MAX_LOOKED_AT; seen += MAX_EXTENTS) {
      List<Extent> page = state.scan(rest, MAX_EXTENTS);
      List<Extent> inside = page.stream().filter(e -> e.offset() < area.end()).toList();
      Optional<CompactionRange> found =
          best(inside, new Worth(state, inside), Math.min(chunkBytes, MAX_BYTES));
      if (found.isPresent() || inside.size() < MAX_EXTENTS) {
        return new Look(found, area.end());
      }
      rest = rest.after(page.get(page.size() - 1).key());
    }
    List<Extent> next = state.scan(rest, 1);
    return new Look(Optional.empty(), next.isEmpty() ? area.end() : next.get(0).offset());
  }

  /// Whether these extents alone, whatever chunks they lie in, are worth so many pieces.
  static boolean crowded(List<Extent> extents, int pieces) {
    return gain(extents, extent -> PIECE_BYTES - extent.length(), MAX_BYTES).gain
        >= pieces * PIECE_BYTES;
  }

  private static Optional<CompactionRange> best(
      List<Extent> extents, ToLongFunction<Extent> worth, int chunkBytes) {
    Best best = gain(extents, worth, chunkBytes);
    return best.gain - PIECE_BYTES < MIN_GAIN
        ? Optional.empty()
        : Optional.of(new CompactionRange(extents.subList(best.from, best.to)));
  }

  private record Best(int from, int to, long gain) {}

  /// The run with the highest sum, none longer than a chunk may be.
  private static Best gain(List<Extent> extents, ToLongFunction<Extent> worth, int chunkBytes) {
    Best best = new Best(0, 0, 0);
    int from = 0;
    long gain = 0;
    for (int i = 0; i < extents.size(); i++) {
      Extent extent = extents.get(i);
      boolean joins =
          i > from
              && gain > 0
              && extents.get(i - 1).end() == extent.offset()
              && extent.end() - extents.get(from).offset() <= chunkBytes;
      if (!joins) {
        from = i;
        gain = 0;
      }
      gain += extent.length() > MAX_BYTES ? NEVER : worth.applyAsLong(extent);
      if (gain > best.gain) {
        best = new Best(from, i + 1, gain);
      }
    }
    return best;
  }

  /// What it brings to write an extent again, without its cost.
  private static final class Worth implements ToLongFunction<Extent> {
    private final Map<ChunkId, Chunk> chunks = new TreeMap<>();
    private final Map<ChunkId, Long> here = new TreeMap<>();

    /// By file key: whether it was erased, so that no worker can read what it has sealed.
    private final Map<Long, Boolean> lost = new TreeMap<>();

    private final BackupPins backups;

    Worth(StateReader state, List<Extent> extents) {
      backups = state.get(BackupPins.only()).orElse(BackupPins.NONE);
      for (Extent extent : extents) {
        here.merge(extent.chunk(), (long) extent.length(), Long::sum);
        chunks.computeIfAbsent(extent.chunk(), id -> state.get(Chunk.key(id)).orElseThrow());
      }
      for (Chunk chunk : chunks.values()) {
        lost.computeIfAbsent(chunk.fileKey(), key -> FileKeys.lost(state, chunk.namespace(), key));
      }
    }

    /// The dead bytes of a chunk go with all its live ones, which share them. If some of these are
    /// elsewhere, in a clone perhaps, or a backup has the chunk, it stays, and its bytes are there
    /// twice.
    @Override
    public long applyAsLong(Extent extent) {
      Chunk chunk = Optional.ofNullable(chunks.get(extent.chunk())).orElseThrow();
      if (lost.getOrDefault(chunk.fileKey(), false)) {
        return NEVER;
      }
      long live = chunk.liveBytes();
      boolean whole =
          here.getOrDefault(extent.chunk(), 0L) >= live && !backups.covers(extent.chunk());
      long dead = Math.max(0, chunk.length() - live);
      long freed = whole ? dead * extent.length() / live : -extent.length();
      return PIECE_BYTES + freed - extent.length();
    }
  }
}
