package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Edits a file's extents and maintains the dependent state: live bytes of chunks, garbage rows and
/// file key references. All extent removal goes through this class.
public final class FileContent {
  /// Maximum number of extents that one command may remove. Larger files are truncated or replaced
  /// in steps.
  static final int MAX_EXTENTS = 10_000;

  /// Maximum number of extents that one commit may overwrite, which yields a log entry of several
  /// megabytes. Higher than {@link #MAX_EXTENTS} because a writer cannot commit part of a chunk.
  public static final int MAX_COVERED = 100_000;

  /// Maximum number of extents that one command may copy or move. Each changes two rows.
  static final int MAX_COPIED = 4_000;

  /// Most ranges overlap few extents, so the page size starts small and doubles.
  private static final int MIN_PAGE = 16;

  private static final int MAX_PAGE = 1_024;

  private final Overlay state;
  private final Inode file;
  private final long notBeforeMillis;

  /// The end of the last removed range, which no extent crosses.
  private long seam;

  private int covered;

  public FileContent(Overlay state, Inode file, long nowNanos) {
    this.state = state;
    this.file = file;
    this.notBeforeMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos) + state.holds().lifeMillis();
  }

  /// Unmaps the bytes in `[start, end)`, trimming or splitting extents at the edges. Calls in
  /// ascending order visit each extent about once.
  public void cut(long start, long end) throws RejectedException {
    each(start, end, MAX_EXTENTS, extent -> cut(extent, start, end));
    seam = end;
  }

  /// Like {@link #removeRange}, for a range overwritten by a commit. The limit is cumulative across
  /// calls.
  public void cover(long start, long end) throws RejectedException {
    covered += each(start, end, MAX_COVERED - covered, extent -> cut(extent, start, end));
    seam = end;
    if (covered > MAX_COVERED) {
      throw tooMany();
    }
  }

  private static RejectedException tooMany() {
    return new RejectedException(
        ErrorCode.FILE_TOO_LARGE, "The operation would change too many extents; split it into smaller ranges");
  }

  private interface Step {
    void take(Extent extent);
  }

  /// Visits every extent that overlaps `[start, end)`.
  ///
  /// @param maxExtents limit, checked after each page, above which the command is rejected
  /// @return the number of extents visited
  private int each(long start, long end, int maxExtents, Step step) throws RejectedException {
    if (start >= file.size()) {
      return 0; // fast path for appends: there are no extents past end of file
    }
    ExtentSearch search = new ExtentSearch(state, file, start, seam);
    int taken = 0;
    for (int size = MIN_PAGE; ; size = Math.min(2 * size, MAX_PAGE)) {
      for (Extent extent : search.next(size)) {
        if (extent.offset() >= end) {
          return taken;
        }
        step.take(extent);
        taken++;
      }
      if (search.ended()) {
        return taken;
      }
      if (taken > maxExtents) {
        throw tooMany();
      }
    }
  }

  /// Removes up to `maxExtents` extents from the start of the file.
  ///
  /// @return whether no extents remain
  public boolean purge(int maxExtents) {
    if (file.size() == 0) {
      return true; // an empty file has no extents
    }
    List<Extent> extents = state.scan(Extent.of(file.namespace(), file.id()), maxExtents + 1);
    for (Extent extent : extents.subList(0, Math.min(maxExtents, extents.size()))) {
      state.delete(extent.key());
      release(extent.chunk(), extent.length());
    }
    return extents.size() <= maxExtents;
  }

  /// Clones all extents into an empty file. Live bytes count every extent, so a shared chunk lives
  /// until its last reference is removed.
  ///
  /// @return the number of extents
  public int share(Inode with) throws RejectedException {
    List<Extent> extents = few(0);
    for (Extent extent : extents) {
      state.put(at(extent, with, extent.offset()));
      refer(extent.chunk(), extent.length());
    }
    return extents.size();
  }

  /// Clones `[start, end)` into an unmapped range of the target.
  ///
  /// @param shift the target offset minus the source offset
  public void share(long start, long end, Inode with, long by) throws RejectedException {
    each(
        start,
        end,
        MAX_COPIED,
        extent -> {
          long from = Math.max(start, extent.offset());
          int skipped = (int) (from - extent.offset());
          int length = (int) (Math.min(end, extent.end()) - from);
          state.put(
              new Extent(
                  with.namespace(),
                  with.id(),
                  from + by,
                  extent.chunk(),
                  extent.chunkOffset() + skipped,
                  length));
          refer(extent.chunk(), length);
        });
  }

  private void refer(ChunkId id, long bytes) {
    Chunk chunk = state.get(Chunk.key(id)).orElseThrow();
    state.put(chunk.withLiveBytes(chunk.liveBytes() + bytes));
  }

  /// Moves all extents to another file, starting at offset `end`.
  ///
  /// @param alreadyMoved number of extents that the same command has moved so far
  /// @return the number of extents moved
  public int move(Inode to, long end, int already) throws RejectedException {
    List<Extent> extents = few(already);
    for (Extent extent : extents) {
      state.delete(extent.key());
      state.put(at(extent, to, end + extent.offset()));
    }
    return extents.size();
  }

  /// Returns all extents, or fails if there are more than one command may copy or move.
  private List<Extent> few(int already) throws RejectedException {
    int max = MAX_COPIED - already;
    List<Extent> extents = state.scan(Extent.of(file.namespace(), file.id()), max + 1);
    if (extents.size() > max) {
      throw new RejectedException(
          ErrorCode.FILE_TOO_LARGE,
          "Cannot clone or move more than " + MAX_COPIED + " extents at once; copy the data instead");
    }
    return extents;
  }

  /// Returns a copy of the extent for another file and offset.
  public static Extent at(Extent extent, Inode file, long offset) {
    return new Extent(
        file.namespace(), file.id(), offset, extent.chunk(), extent.chunkOffset(), extent.length());
  }

  public boolean small(int maxExtents) {
    return file.size() == 0
        || state.scan(Extent.of(file.namespace(), file.id()), maxExtents + 1).size() <= maxExtents;
  }

  private void cut(Extent extent, long start, long end) {
    state.delete(extent.key());
    if (extent.offset() < start) {
      int kept = (int) (start - extent.offset());
      state.put(
          new Extent(
              extent.namespace(),
              extent.inode(),
              extent.offset(),
              extent.chunk(),
              extent.chunkOffset(),
              kept));
    }
    if (extent.end() > end) {
      int skipped = (int) (end - extent.offset());
      state.put(
          new Extent(
              extent.namespace(),
              extent.inode(),
              end,
              extent.chunk(),
              extent.chunkOffset() + skipped,
              (int) (extent.end() - end)));
    }
    release(extent.chunk(), Math.min(extent.end(), end) - Math.max(extent.offset(), start));
  }

  /// Decreases a chunk's live bytes. At zero, the chunk becomes garbage.
  private void release(ChunkId id, long bytes) {
    Chunk chunk =
        state
            .get(Chunk.key(id))
            .orElseThrow(() -> new IllegalStateException("extent references missing chunk " + id));
    long live = chunk.liveBytes() - bytes;
    if (live < 0) {
      throw new IllegalStateException("chunk " + id + " would have " + live + " live bytes");
    }
    if (live > 0) {
      state.put(chunk.withLiveBytes(live));
      return;
    }
    if (chunk.coded().isPresent()) {
      state.add(Counter.Kind.CODED_BYTES, chunk.namespace(), -chunk.length());
    }
    if (chunk.inline()) {
      // Safe to delete now: readers received the data when they opened the file, and backups
      // contain it.
      state.delete(chunk.key());
      state.delete(InlineBytes.key(id));
      state.add(Counter.Kind.INLINE_BYTES, 0, -chunk.length());
    } else if (!retainForBackup(state, chunk)) {
      state.delete(chunk.key());
      ErasureCodedChunks.discard(state, chunk, notBeforeMillis);
    }
    useKey(state, chunk.namespace(), chunk.fileKey(), -1);
  }

  /// Adjusts a key's chunk count and deletes the key if no chunk or file references it.
  static void useKey(Overlay state, int namespace, long id, int delta) {
    FileKey key = state.get(FileKey.key(namespace, id)).orElseThrow();
    keep(state, key.withUse(key.chunks() + delta, key.fileLives()));
  }

  /// Drops a file's reference to its key.
  public static void forgetFile(Overlay state, int namespace, long id) {
    state
        .get(FileKey.key(namespace, id))
        .ifPresent(key -> keep(state, key.withUse(key.chunks(), false)));
  }

  private static void keep(Overlay state, FileKey key) {
    if (key.chunks() < 0) {
      throw new IllegalStateException("file key " + key + " has a negative reference count");
    }
    if (key.chunks() == 0 && !key.fileLives()) {
      state.delete(key.key());
    } else {
      state.put(key);
    }
  }

  /// Retains an unreferenced chunk, with zero live bytes, if a backup may need it.
  ///
  /// @return whether the chunk was retained
  static boolean retainForBackup(Overlay state, Chunk dead) {
    Optional<BackupPins> holds = state.get(BackupPins.only());
    if (holds.filter(row -> row.covers(dead.id())).isEmpty()) {
      return false;
    }
    state.put(dead.withLiveBytes(0));
    ErasureCodedChunks.shards(state, dead).forEach(it -> state.put(it.withLiveBytes(0)));
    state.put(new RetainedChunk(holds.get().newest(), dead.id()));
    state.add(Counter.Kind.HELD_BYTES, 0, dead.length());
    return true;
  }
}
