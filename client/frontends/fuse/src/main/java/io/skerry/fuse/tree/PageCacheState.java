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
/// (ADR 0029). Pages count as stale until their invalidation is known to have completed, because
/// the kernel continues to serve them to other processes until then. Thread-safe.
public final class PageCacheState {
  /// The ID that the kernel reports for threads outside this PID namespace. Also stands for
  /// multiple threads.
  private static final int UNKNOWN_THREAD = 0;

  /// Bounds the wait for fills, since a reader of a large file always has some in flight.
  private static final int MAX_WAIT_ROUNDS = 4;

  /// Serializes invalidation notifications, so that a redundant one cannot arrive after a lock
  /// reply.
  private final ReentrantLock invalidationLock = new ReentrantLock();

  // zero capacity: there is one list per file ever opened
  private final List<Fill> fills = new ArrayList<>(0);

  /// Committed version that reads are served from, excluding local writes; 0 if none yet.
  private long version;

  /// Whether a size being reported to the kernel may belong to an earlier version.
  private boolean sizeStale;

  /// Whether pages have been cached since they were last marked stale.
  private boolean populated;

  // How often the pages were marked stale, the count covered by the last full invalidation, and the
  // invalidations in progress.
  private long staleGeneration;
  private long invalidatedGeneration;
  private int activeInvalidations;

  // Ranges past end of file that the kernel zero-filled, after and before the last change. The
  // kernel exposes these zeros as data once it learns of a larger size.
  private Range padding = Range.NONE;
  private Range stalePadding = Range.NONE;
  private int eofThread;

  // Whether the next write's pages may have been invalidated, the range read since then, and the
  // thread that read it.
  private boolean invalidatedSinceWrite;
  private Range readSinceInvalidation = Range.NONE;
  private int readerThread;

  PageCacheState() {}

  /// A read that populates the page cache. The kernel holds the page locks until it is closed.
  public final class Fill implements AutoCloseable {
    private final Range range;
    private final int thread;
    private final CompletableFuture<Boolean> completion = new CompletableFuture<>();

    private Fill(Range range, int thread) {
      this.range = range;
      this.thread = thread;
    }

    /// Records that the read is served from the current version, which has the given size.
    public void markServed(long size) {
      recordFill(range, size, thread);
    }

    @Override
    public void close() {
      synchronized (PageCacheState.this) {
        fills.remove(this);
      }
      completion.complete(true);
    }
  }

  private static boolean isSameThread(int thread, int other) {
    return thread == other && thread != UNKNOWN_THREAD;
  }

  /// Returns the version of the valid pages that the kernel may have cached, or 0 if there are
  /// none.
  public synchronized long version() {
    return populated && invalidatedGeneration == staleGeneration ? version : 0;
  }

  /// Switches reads to a version, marking the cached pages stale if it differs.
  public synchronized void switchVersion(long newVersion) {
    if (newVersion != version) {
      sizeStale = version != 0;
      version = newVersion;
      markStale();
    }
  }

  /// Records a local commit. If it directly follows the current version it includes no remote
  /// changes, so the pages stay valid.
  public synchronized void recordCommit(long newVersion) {
    if (newVersion == version + 1) {
      version = newVersion;
    }
  }

  /// Marks the cached pages stale after a change that bypassed the page cache.
  public synchronized void markStale() {
    if (populated) {
      populated = false;
      staleGeneration++;
      stalePadding = stalePadding.span(padding);
      padding = Range.NONE;
    }
  }

  /// Registers a read into the page cache on behalf of a thread.
  public synchronized Fill beginFill(Range range, int thread) {
    Fill fill = new Fill(range, thread);
    fills.add(fill);
    return fill;
  }

  private synchronized void recordFill(Range range, long size, int thread) {
    populated = true;
    if (range.covers(stalePadding)) {
      stalePadding = Range.NONE; // the kernel reads only pages that are not cached
    }
    if (range.covers(padding)) {
      padding = Range.NONE;
    }
    if (size < range.to()) {
      padding = padding.span(new Range(Math.max(size, range.from()), range.to()));
      eofThread = thread;
    }
    if (invalidatedSinceWrite) {
      readerThread =
          readSinceInvalidation.isEmpty() || readerThread == thread ? thread : UNKNOWN_THREAD;
      readSinceInvalidation = readSinceInvalidation.span(range);
    }
  }

  /// Records a write. The kernel updates its pages first and sends WRITE afterwards, one at a time.
  /// If the pages were invalidated in between and another thread reread them, they lack this write
  /// and are stale.
  public synchronized void recordWrite(Range range, int thread) {
    populated = true;
    if (range.overlaps(readSinceInvalidation) && !isSameThread(readerThread, thread)) {
      markStale();
    }
    invalidatedSinceWrite = activeInvalidations > 0;
    readSinceInvalidation = Range.NONE;
  }

  /// Decides whether an OPEN reply must make the kernel invalidate all pages.
  ///
  /// @return a callback to run once it has done so, or empty if the pages are valid
  public synchronized Optional<Runnable> invalidateOnOpen(int thread) {
    if (invalidatedGeneration == staleGeneration) {
      return Optional.empty();
    }
    eofThread = thread;
    return Optional.of(beginInvalidation(Range.ALL));
  }

  /// Returns whether reporting a larger size would expose stale zero padding.
  public synchronized boolean hasStaleEof() {
    return !stalePadding.isEmpty();
  }

  /// Returns whether this thread was the last to read the end of the file or to invalidate it by an
  /// open.
  public synchronized boolean isEofThread(int thread) {
    return isSameThread(eofThread, thread);
  }

  /// Invalidates the zero padding at a previous end of file.
  public void invalidateEof(Consumer<Range> invalidator) {
    invalidate(invalidator, () -> hasStaleEof() ? Optional.of(stalePadding) : Optional.empty());
  }

  /// Invalidates everything that is stale. Must send nothing otherwise, or the kernel would ignore
  /// the size being reported to another lock holder.
  public void invalidateStale(Consumer<Range> invalidator) {
    invalidate(invalidator, this::staleRange);
  }

  private Optional<Range> staleRange() {
    if (invalidatedGeneration < staleGeneration) {
      return Optional.of(Range.ALL);
    }
    return sizeStale ? Optional.of(Range.NONE) : Optional.empty();
  }

  private void invalidate(Consumer<Range> invalidator, Supplier<Optional<Range>> stale) {
    invalidationLock.lock();
    try {
      awaitFills(stale);
      Optional<Range> range;
      Runnable done;
      synchronized (this) {
        range = stale.get();
        if (range.isEmpty()) {
          return;
        }
        sizeStale = false;
        done = beginInvalidation(range.get());
      }
      invalidator.accept(range.get());
      done.run();
    } finally {
      invalidationLock.unlock();
    }
  }

  /// Waits for overlapping fills in user space. The kernel would wait for them uninterruptibly, so
  /// that even SIGKILL could not end this process.
  private void awaitFills(Supplier<Optional<Range>> stale) {
    for (int round = 0; round < MAX_WAIT_ROUNDS; round++) {
      overlappingFills(stale).forEach(fill -> fill.completion.join());
    }
  }

  private synchronized List<Fill> overlappingFills(Supplier<Optional<Range>> stale) {
    Range range = stale.get().orElse(Range.NONE);
    return fills.stream().filter(fill -> fill.range.overlaps(range)).toList();
  }

  private Runnable beginInvalidation(Range range) {
    long generation = staleGeneration;
    activeInvalidations++;
    invalidatedSinceWrite = true;
    return () -> finishInvalidation(range, generation);
  }

  private synchronized void finishInvalidation(Range range, long generation) {
    activeInvalidations--;
    if (range.equals(Range.ALL)) {
      invalidatedGeneration = Math.max(invalidatedGeneration, generation);
    }
    if (generation == staleGeneration && range.covers(stalePadding)) {
      stalePadding = Range.NONE;
    }
  }
}
