package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.function.Consumer;

/// Edits a file's extents and maintains the dependent state: live bytes of chunks, garbage rows and
/// file key references. All extent removal goes through this class.
public final class FileContent {
  /// Maximum number of extents that one command may remove. Larger files are truncated or replaced
  /// in steps.
  public static final int MAX_EXTENTS = 10_000;

  /// Maximum number of extents that one commit may overwrite, which yields a log entry of up to 42
  /// MiB. Higher than {@link #MAX_EXTENTS} because a writer cannot commit part of a chunk.
  public static final int MAX_OVERWRITTEN = 100_000;

  /// Maximum number of replicas that one command may discard, a shard counting as three. Each adds
  /// 60 bytes to the log entry. The other limits are lower for up to five replicas or 16 shards.
  private static final int MAX_DISCARDED = 5 * MAX_OVERWRITTEN;

  /// Maximum number of extents that one command may copy or move. Each changes two rows.
  static final int MAX_COPIED = 4_000;

  /// Most ranges overlap few extents, so the page size starts small and doubles.
  private static final int MIN_PAGE = 16;

  private static final int MAX_PAGE = 1_024;

  private final Overlay state;

  /// Reads the extents, which may be in history if the file is the source of a clone.
  private final StateReader source;

  private final Inode file;
  private final long nowNanos;

  /// The end of the last removed range, which no extent crosses.
  private long boundary;

  private int overwritten;
  private int discarded;

  public FileContent(Overlay state, Inode file, long nowNanos) {
    this.state = state;
    this.source = file.id().isLive() ? state : HistoryView.of(state);
    this.file = file;
    this.nowNanos = nowNanos;
  }

  /// Unmaps the bytes in `[start, end)`, trimming or splitting extents at the edges. Calls in
  /// ascending order visit each extent about once.
  public void removeRange(long start, long end) throws RejectedException {
    forEachOverlapping(start, end, MAX_EXTENTS, extent -> removeRange(extent, start, end));
    boundary = end;
  }

  /// Like {@link #removeRange}, for a range overwritten by a commit. The limit is cumulative across
  /// calls.
  public void overwriteRange(long start, long end) throws RejectedException {
    overwritten +=
        forEachOverlapping(
            start, end, MAX_OVERWRITTEN - overwritten, extent -> removeRange(extent, start, end));
    boundary = end;
    if (overwritten > MAX_OVERWRITTEN) {
      throw tooMany();
    }
  }

  private static RejectedException tooMany() {
    return new RejectedException(
        ErrorCode.FILE_TOO_LARGE,
        "The operation would change too many extents; split it into smaller ranges");
  }

  /// Visits every extent that overlaps `[start, end)`.
  ///
  /// @param maxExtents limit, checked after each page, above which the command is rejected
  /// @return the number of extents visited
  private int forEachOverlapping(long start, long end, int maxExtents, Consumer<Extent> visitor)
      throws RejectedException {
    if (start >= file.size()) {
      return 0; // fast path for appends: there are no extents past end of file
    }
    ExtentSearch search = new ExtentSearch(source, file, start, boundary);
    int visited = 0;
    for (int size = MIN_PAGE; ; size = Math.min(2 * size, MAX_PAGE)) {
      for (Extent extent : search.next(size)) {
        if (extent.offset() >= end) {
          return visited;
        }
        visitor.accept(extent);
        visited++;
        discarded += discardedReplicas(extent);
        if (discarded > MAX_DISCARDED) {
          throw tooMany();
        }
      }
      if (search.isExhausted()) {
        return visited;
      }
      if (visited > maxExtents) {
        throw tooMany();
      }
    }
  }

  private int discardedReplicas(Extent extent) {
    Chunk chunk = state.get(Chunk.key(extent.chunk())).orElseThrow();
    if (chunk.liveBytes() > 0) {
      return 0;
    }
    return members(chunk.pg())
        + chunk.secondaries().stream().mapToInt(it -> members(it.pg())).sum()
        + chunk.shardSet().map(it -> 3 * it.scheme().shards()).orElse(0);
  }

  private int members(int pg) {
    return pg == Chunk.NO_GROUP
        ? 0
        : state.get(PlacementGroup.key(pg)).map(it -> it.members().size()).orElse(0);
  }

  /// Removes up to `maxExtents` extents from the start of the file.
  ///
  /// @return whether no extents remain
  public boolean purge(int maxExtents) {
    if (file.size() == 0) {
      return true; // an empty file has no extents
    }
    List<Extent> extents = source.scan(Extent.of(file.namespace(), file.id()), maxExtents + 1);
    for (Extent extent : extents.subList(0, Math.min(maxExtents, extents.size()))) {
      state.delete(extent.key());
      ChunkReferences.release(state, extent.chunk(), extent.length(), nowNanos);
    }
    return extents.size() <= maxExtents;
  }

  /// Clones all extents into an empty file. Live bytes count every extent, so a shared chunk lives
  /// until its last reference is removed.
  ///
  /// @return the number of extents
  public int cloneInto(Inode target) throws RejectedException {
    List<Extent> extents = extentsWithinLimit(0);
    for (Extent extent : extents) {
      state.put(extent.movedTo(target, extent.offset()));
      ChunkReferences.retain(state, extent.chunk(), extent.length());
    }
    return extents.size();
  }

  /// Clones `[start, end)` into an unmapped range of the target.
  ///
  /// @param shift the target offset minus the source offset
  public void cloneInto(long start, long end, Inode target, long shift) throws RejectedException {
    forEachOverlapping(
        start,
        end,
        MAX_COPIED,
        extent -> {
          Extent part = extent.slice(Math.max(start, extent.offset()), Math.min(end, extent.end()));
          state.put(part.movedTo(target, part.offset() + shift));
          ChunkReferences.retain(state, part.chunk(), part.length());
        });
  }

  /// Returns the end of a prefix of `[start, end)` that is small enough to clone in one command.
  public long cloneableEnd(long start, long end) {
    for (int size = MIN_PAGE; ; size *= 8) {
      List<Extent> page = source.scan(Extent.from(file.namespace(), file.id(), start), size);
      if (page.size() < size || page.getLast().end() >= end) {
        return end;
      }
      if (size >= MAX_PAGE) {
        return page.getLast().end();
      }
    }
  }

  /// Moves all extents to another file, starting at offset `end`.
  ///
  /// @param alreadyMoved number of extents that the same command has moved so far
  /// @return the number of extents moved
  public int move(Inode to, long end, int alreadyMoved) throws RejectedException {
    List<Extent> extents = extentsWithinLimit(alreadyMoved);
    for (Extent extent : extents) {
      state.delete(extent.key());
      state.put(extent.movedTo(to, end + extent.offset()));
    }
    return extents.size();
  }

  /// Returns all extents, or fails if there are more than one command may copy or move.
  private List<Extent> extentsWithinLimit(int alreadyMoved) throws RejectedException {
    int max = MAX_COPIED - alreadyMoved;
    List<Extent> extents = source.scan(Extent.of(file.namespace(), file.id()), max + 1);
    if (extents.size() > max) {
      throw new RejectedException(
          ErrorCode.FILE_TOO_LARGE,
          "Cannot clone or move more than "
              + MAX_COPIED
              + " extents at once; copy the data instead");
    }
    return extents;
  }

  public boolean hasAtMostExtents(int maxExtents) {
    return file.size() == 0
        || source.scan(Extent.of(file.namespace(), file.id()), maxExtents + 1).size() <= maxExtents;
  }

  private void removeRange(Extent extent, long start, long end) {
    state.delete(extent.key());
    if (extent.offset() < start) {
      state.put(extent.slice(extent.offset(), start));
    }
    if (extent.end() > end) {
      state.put(extent.slice(end, extent.end()));
    }
    ChunkReferences.release(
        state,
        extent.chunk(),
        Math.min(extent.end(), end) - Math.max(extent.offset(), start),
        nowNanos);
  }
}
