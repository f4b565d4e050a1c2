package io.skerry.fuse.tree;

import io.skerry.fuse.protocol.StalePages.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Whether what the kernel keeps of a file's content is what reads are answered with (ADR 0139).
/// Pages that may be old stay so until the kernel is known to have dropped them: it does that some
/// time after it was asked to, and meanwhile answers other programs from them.
public final class PageCacheState {
  /// What the kernel calls threads that have no number here, and what is said of several.
  private static final int SOME_THREAD = 0;

  /// A program that reads a large file always has reads under way.
  private static final int MAX_WAITS = 4;

  /// Of drops by notice. One that is not needed any more must not follow the answer to a lock.
  private final ReentrantLock turn = new ReentrantLock();

  private final List<Fill> fills = new ArrayList<>(0); // one for each file ever opened

  /// Of the content that reads are answered from, below what is written here; 0: of none yet.
  private long version;

  /// Whether the size that the kernel is just being told may be of a former version.
  private boolean sizeOld;

  /// Whether the kernel has got pages since they were outdated last.
  private boolean filled;

  // How often they were outdated, up to which of these times they were dropped, drops under way.
  private long outdated;
  private long dropped;
  private int dropping;

  // The zeros with which the kernel has filled up pages behind the end, since the last change and
  // before it. It shows them as content when it hears of a larger size.
  private Range zeros = Range.NONE;
  private Range oldZeros = Range.NONE;
  private int endThread;

  // Whether the kernel may have dropped the pages of the write that comes next, what was read
  // since, and by which thread.
  private boolean droppedSinceWrite;
  private Range readSinceDrop = Range.NONE;
  private int reader;

  PageCacheState() {}

  /// A read into pages, which the kernel has locked until it is closed.
  public final class Fill implements AutoCloseable {
    private final Range range;
    private final int thread;
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private Fill(Range range, int thread) {
      this.range = range;
      this.thread = thread;
    }

    /// It is answered from the content as it is now, which has this size.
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

  /// The version whose pages the kernel may have and keep; 0 for none.
  public synchronized long version() {
    return filled && dropped == outdated ? version : 0;
  }

  /// Reads are answered from this version from now on.
  public synchronized void show(long shown) {
    if (shown != version) {
      sizeOld = version != 0;
      version = shown;
      outdate();
    }
  }

  /// What was written here has made this version. If it is the next one nothing else is new in it.
  public synchronized void committed(long made) {
    if (made == version + 1) {
      version = made;
    }
  }

  /// The content has changed in a way that the kernel has not seen.
  public synchronized void outdate() {
    if (filled) {
      filled = false;
      outdated++;
      oldZeros = oldZeros.and(zeros);
      zeros = Range.NONE;
    }
  }

  /// The kernel asks for these pages for a thread.
  public synchronized Fill fill(Range range, int thread) {
    Fill fill = new Fill(range, thread);
    fills.add(fill);
    return fill;
  }

  private synchronized void filled(Range range, long size, int thread) {
    filled = true;
    if (range.covers(oldZeros)) {
      oldZeros = Range.NONE; // the kernel asks only for what it does not have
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

  /// A thread has written these bytes. The kernel puts them into its pages first and tells of them
  /// afterwards, one write at a time. If it has dropped the pages in between, and another thread
  /// has read them again, it has them without this write.
  public synchronized void written(Range range, int thread) {
    filled = true;
    if (range.overlaps(readSinceDrop) && !same(reader, thread)) {
      outdate();
    }
    droppedSinceWrite = dropping > 0;
    readSinceDrop = Range.NONE;
  }

  /// For the answer to an open: whether the kernel is to drop them all before that returns.
  ///
  /// @return to be run when it has; empty if it may keep them
  public synchronized Optional<Runnable> dropAtOpen(int thread) {
    if (dropped == outdated) {
      return Optional.empty();
    }
    endThread = thread;
    return Optional.of(begin(Range.ALL));
  }

  /// Whether the kernel would show zeros if it heard of a larger size.
  public synchronized boolean endIsOld() {
    return !oldZeros.isEmpty();
  }

  /// Whether it was this thread that read the end last, or has had it dropped by an open since.
  public synchronized boolean endIsOf(int thread) {
    return same(endThread, thread);
  }

  /// Drops the page of a former end.
  public void dropEnd(Consumer<Range> kernel) {
    inTurn(kernel, () -> endIsOld() ? Optional.of(oldZeros) : Optional.empty());
  }

  /// Drops whatever is old. With nothing old it must drop nothing: the kernel would not take the
  /// size that another holder of a lock is being told.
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

  /// The kernel would wait for them too, but so that not even SIGKILL ends this process.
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
