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

/// The extents of one file and what hangs on them: live bytes of chunks, garbage, uses of file
/// keys. The one place that removes extents.
public final class FileContent {
  /// Extents that one command may take away; a file with more is truncated or replaced in parts.
  static final int MAX_EXTENTS = 10_000;

  /// Extents that the chunks of one commit may cover together, which makes an entry of some
  /// megabytes. More than above: a writer can commit fewer chunks, but not a part of one.
  public static final int MAX_COVERED = 100_000;

  /// Extents that one command may copy or move, each costing two rows.
  static final int MAX_COPIED = 4_000;

  /// Most ranges meet few extents; pages double up to the largest.
  private static final int MIN_PAGE = 16;

  private static final int MAX_PAGE = 1_024;

  private final Overlay state;
  private final Inode file;
  private final long notBeforeMillis;

  /// Where the last cut has ended: no extent reaches across that.
  private long seam;

  private int covered;

  public FileContent(Overlay state, Inode file, long nowNanos) {
    this.state = state;
    this.file = file;
    this.notBeforeMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos) + state.holds().lifeMillis();
  }

  /// Takes the bytes from `start` to before `end` out of the file; what reaches beyond is cut or
  /// split. Cuts from front to back look at each extent about once.
  public void cut(long start, long end) throws RejectedException {
    each(start, end, MAX_EXTENTS, extent -> cut(extent, start, end));
    seam = end;
  }

  /// The same for one of the chunks of a commit.
  public void cover(long start, long end) throws RejectedException {
    covered += each(start, end, MAX_COVERED - covered, extent -> cut(extent, start, end));
    seam = end;
    if (covered > MAX_COVERED) {
      throw tooMany();
    }
  }

  private static RejectedException tooMany() {
    return new RejectedException(
        ErrorCode.FILE_TOO_LARGE, "Too many extents would change at once; go on in smaller parts");
  }

  /// What is done with an extent.
  private interface Step {
    void take(Extent extent);
  }

  /// Every extent that lies in a range or reaches into it.
  ///
  /// @param maxExtents with more it is refused
  /// @return how many they were
  private int each(long start, long end, int maxExtents, Step step) throws RejectedException {
    if (start >= file.size()) {
      return 0; // nothing lies beyond the end, and most writes begin there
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

  /// Removes up to so many extents from the beginning.
  ///
  /// @return whether none is left
  public boolean purge(int maxExtents) {
    if (file.size() == 0) {
      return true; // nothing lies beyond the end
    }
    List<Extent> extents = state.scan(Extent.of(file.namespace(), file.id()), maxExtents + 1);
    for (Extent extent : extents.subList(0, Math.min(maxExtents, extents.size()))) {
      state.delete(extent.key());
      release(extent.chunk(), extent.length());
    }
    return extents.size() <= maxExtents;
  }

  /// Gives another file, which is empty, the same content: its extents lie in the same chunks. A
  /// chunk's live bytes count every extent, so that it dies with the last one.
  ///
  /// @return how many extents it has
  public int share(Inode with) throws RejectedException {
    List<Extent> extents = few(0);
    for (Extent extent : extents) {
      state.put(at(extent, with, extent.offset()));
      refer(extent.chunk(), extent.length());
    }
    return extents.size();
  }

  /// Gives a file, which has nothing there, what lies here from `start` to before `end`.
  ///
  /// @param by how much further back it lies there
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

  /// More bytes of the chunk are referred to.
  private void refer(ChunkId id, long bytes) {
    Chunk chunk = state.get(Chunk.key(id)).orElseThrow();
    state.put(chunk.withLiveBytes(chunk.liveBytes() + bytes));
  }

  /// Moves the content behind the end of another file.
  ///
  /// @param already extents that the same command has moved before
  /// @return how many it moved
  public int move(Inode to, long end, int already) throws RejectedException {
    List<Extent> extents = few(already);
    for (Extent extent : extents) {
      state.delete(extent.key());
      state.put(at(extent, to, end + extent.offset()));
    }
    return extents.size();
  }

  /// All extents, if one command may copy or move them.
  private List<Extent> few(int already) throws RejectedException {
    int max = MAX_COPIED - already;
    List<Extent> extents = state.scan(Extent.of(file.namespace(), file.id()), max + 1);
    if (extents.size() > max) {
      throw new RejectedException(
          ErrorCode.FILE_TOO_LARGE,
          "More than " + MAX_COPIED + " extents would be copied at once; copy the bytes instead");
    }
    return extents;
  }

  /// The same bytes at another place.
  public static Extent at(Extent extent, Inode file, long offset) {
    return new Extent(
        file.namespace(), file.id(), offset, extent.chunk(), extent.chunkOffset(), extent.length());
  }

  /// Whether the file has at most so many extents.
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

  /// Fewer bytes of the chunk are referred to; without any it becomes garbage.
  private void release(ChunkId id, long bytes) {
    Chunk chunk =
        state
            .get(Chunk.key(id))
            .orElseThrow(() -> new IllegalStateException("extent of missing chunk " + id));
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
      // Whoever has the file open got the bytes when he opened it; a backup has them itself.
      state.delete(chunk.key());
      state.delete(InlineBytes.key(id));
      state.add(Counter.Kind.INLINE_BYTES, 0, -chunk.length());
    } else if (!retainForBackup(state, chunk)) {
      state.delete(chunk.key());
      ErasureCodedChunks.discard(state, chunk, notBeforeMillis);
    }
    useKey(state, chunk.namespace(), chunk.fileKey(), -1);
  }

  /// Counts chunks sealed under a key; a key that neither a chunk nor a file names goes.
  static void useKey(Overlay state, int namespace, long id, int delta) {
    FileKey key = state.get(FileKey.key(namespace, id)).orElseThrow();
    keep(state, key.withUse(key.chunks() + delta, key.fileLives()));
  }

  /// The file that seals new chunks with the key is gone.
  public static void forgetFile(Overlay state, int namespace, long id) {
    state
        .get(FileKey.key(namespace, id))
        .ifPresent(key -> keep(state, key.withUse(key.chunks(), false)));
  }

  private static void keep(Overlay state, FileKey key) {
    if (key.chunks() < 0) {
      throw new IllegalStateException("file key " + key + " is used less than never");
    }
    if (key.chunks() == 0 && !key.fileLives()) {
      state.delete(key.key());
    } else {
      state.put(key);
    }
  }

  /// A chunk has lost its last reference. If a backup may know it, it stays as it is, without live
  /// bytes.
  ///
  /// @return whether it stays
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
