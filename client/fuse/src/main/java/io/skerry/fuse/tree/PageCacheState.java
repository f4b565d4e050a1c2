package io.skerry.fuse.tree;

import io.skerry.fuse.protocol.StalePages.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Tracks whether the kernel's cached pages of a file match the version that reads are served from
/// (ADR 0139). Pages count as stale until their invalidation is known to have completed, because
/// the kernel continues to serve them to other processes until then. Thread-safe.
public final class PageCacheState {
  /// The ID that the kernel reports for threads outside this PID namespace. Also stands for
  /// multiple threads.
  private static final int SOME_THREAD = 0;

  /// Bounds the wait for fills, since a reader of a large file always has some in flight.
  private static final int MAX_WAITS = 4;

  /// Serializes invalidation notifications, so that a redundant one cannot arrive after a lock
  /// reply.
  private final ReentrantLock turn = new ReentrantLock();

  // zero capacity: there is one list per file ever opened
  private final List<Fill> fills = new ArrayList<>(0); 

  /// Committed version that reads are served from, excluding local writes; 0 if none yet.
  private long version;

  /// Whether a size being reported to the kernel may belong to an earlier version.
  private boolean sizeOld;

  /// Whether pages have been cached since they were last marked stale.
  private boolean filled;

  // How often the pages were marked stale, the count covered by the last full invalidation, and the
  // invalidations in progress.
  private long outdated;
  private long dropped;
  private int dropping;

  // Ranges past end of file that the kernel zero-filled, after and before the last change. The
  // kernel exposes these zeros as data once it learns of a larger size.
  private Range zeros = Range.NONE;
  private Range oldZeros = Range.NONE;
  private int endThread;

  // Whether the next write's pages may have been invalidated, the range read since then, and the
  // thread that read it.
  private boolean droppedSinceWrite;
  private Range readSinceDrop = Range.NONE;
  private int reader;

  PageCacheState() {}

  /// A read that populates the page cache. The kernel holds the page locks until it is closed.
  public final class Fill implements AutoCloseable {
    private final Range range;
    private final int thread;
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private Fill(Range range, int thread) {
      this.range = range;
      this.thread = thread;
    }

    /// Records that the read is served from the current version, which has the given size.
    public void answered(long size) {
      filled(range, size, thread);
    }

    @Override
    public void close() {
      synchronized (PageCacheState.this) {
        fills.remove(this);
      }
      over.complete(true);
    }
  }

  private static boolean same(int thread, int other) {
    return thread == other && thread != SOME_THREAD;
  }

  /// Returns the version of the valid pages that the kernel may have cached, or 0 if there are
  /// none.
  public synchronized long version() {
    return filled && dropped == outdated ? version : 0;
  }

  /// Switches reads to a version, marking the cached pages stale if it differs.
  public synchronized void show(long shown) {
    if (shown != version) {
      sizeOld = version != 0;
      version = shown;
      outdate();
    }
  }

  /// Records a local commit. If it directly follows the current version it includes no remote
  /// changes, so the pages stay valid.
  public synchronized void committed(long made) {
    if (made == version + 1) {
      version = made;
    }
  }

  /// Marks the cached pages stale after a change that bypassed the page cache.
  public synchronized void outdate() {
    if (filled) {
      filled = false;
      outdated++;
      oldZeros = oldZeros.and(zeros);
      zeros = Range.NONE;
    }
  }

  /// Registers a read into the page cache on behalf of a thread.
  public synchronized Fill fill(Range range, int thread) {
    Fill fill = new Fill(range, thread);
    fills.add(fill);
    return fill;
  }

  private synchronized void filled(Range range, long size, int thread) {
    filled = true;
    if (range.covers(oldZeros)) {
      oldZeros = Range.NONE; // the kernel reads only pages that are not cached
    }
    if (range.covers(zeros)) {
      zeros = Range.NONE;
    }
    if (size < range.to()) {
      zeros = zeros.and(new Range(Math.max(size, range.from()), range.to()));
      endThread = thread;
    }
    if (droppedSinceWrite) {
      reader = readSinceDrop.isEmpty() || reader == thread ? thread : SOME_THREAD;
      readSinceDrop = readSinceDrop.and(range);
    }
  }

  /// Records a write. The kernel updates its pages first and sends WRITE afterwards, one at a time.
  /// If the pages were invalidated in between and another thread reread them, they lack this write
  /// and are stale.
  public synchronized void written(Range range, int thread) {
    filled = true;
    if (range.overlaps(readSinceDrop) && !same(reader, thread)) {
      outdate();
    }
    droppedSinceWrite = dropping > 0;
    readSinceDrop = Range.NONE;
  }

  /// Decides whether an OPEN reply must make the kernel invalidate all pages.
  ///
  /// @return a callback to run once it has done so, or empty if the pages are valid
  public synchronized Optional<Runnable> dropAtOpen(int thread) {
    if (dropped == outdated) {
      return Optional.empty();
    }
    endThread = thread;
    return Optional.of(begin(Range.ALL));
  }

  /// Returns whether reporting a larger size would expose stale zero padding.
  public synchronized boolean endIsOld() {
    return !oldZeros.isEmpty();
  }

  /// Returns whether this thread was the last to read the end of the file or to invalidate it by an
  /// open.
  public synchronized boolean endIsOf(int thread) {
    return same(endThread, thread);
  }

  /// Invalidates the zero padding at a previous end of file.
  public void dropEnd(Consumer<Range> kernel) {
    inTurn(kernel, () -> endIsOld() ? Optional.of(oldZeros) : Optional.empty());
  }

  /// Invalidates everything that is stale. Must send nothing otherwise, or the kernel would ignore
  /// the size being reported to another lock holder.
  public void dropAll(Consumer<Range> kernel) {
    inTurn(kernel, this::anyOld);
  }

  private Optional<Range> anyOld() {
    if (dropped < outdated) {
      return Optional.of(Range.ALL);
    }
    return sizeOld ? Optional.of(Range.NONE) : Optional.empty();
  }

  private void inTurn(Consumer<Range> kernel, Supplier<Optional<Range>> old) {
    turn.lock();
    try {
      awaitFills(old);
      Optional<Range> range;
      Runnable done;
      synchronized (this) {
        range = old.get();
        if (range.isEmpty()) {
          return;
        }
        sizeOld = false;
        done = begin(range.get());
      }
      kernel.accept(range.get());
      done.run();
    } finally {
      turn.unlock();
    }
  }

  /// Waits for overlapping fills in user space. The kernel would wait for them uninterruptibly, so
  /// that even SIGKILL could not end this process.
  private void awaitFills(Supplier<Optional<Range>> old) {
    for (int round = 0; round < MAX_WAITS; round++) {
      fillsOf(old).forEach(fill -> fill.over.join());
    }
  }

  private synchronized List<Fill> fillsOf(Supplier<Optional<Range>> old) {
    Range range = old.get().orElse(Range.NONE);
    return fills.stream().filter(fill -> fill.range.overlaps(range)).toList();
  }

  private Runnable begin(Range range) {
    long moment = outdated;
    dropping++;
    droppedSinceWrite = true;
    return () -> ended(range, moment);
  }

  private synchronized void ended(Range range, long moment) {
    dropping--;
    if (range.equals(Range.ALL)) {
      dropped = Math.max(dropped, moment);
    }
    if (moment == outdated && range.covers(oldZeros)) {
      oldZeros = Range.NONE;
    }
  }
}
