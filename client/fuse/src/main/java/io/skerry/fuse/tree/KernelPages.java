package io.skerry.fuse.tree;

import io.skerry.fuse.protocol.OldPages;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Whether what the kernel keeps of a file's content is what reads are answered with (ADR 0139).
/// Pages that may be old stay so until the kernel is known to have dropped them: it does that some
/// time after it was asked to, and meanwhile answers other programs from them.
public final class KernelPages {
  /// What the kernel calls threads that have no number here, and what is said of several.
  private static final int SOME_THREAD = 0;

  /// Of drops by notice. One that is not needed any more must not follow the answer to a lock.
  private final ReentrantLock turn = new ReentrantLock();

  private final LastPage last = new LastPage();

  private int endThread;

  /// Of the content that reads are answered from, below what is written here; 0: of none yet.
  private long version;

  /// Whether the kernel has got any since they were outdated last.
  private boolean filled;

  /// Whether the size that the kernel has, or is just being told, may be of a former version.
  private boolean sizeOld;

  // How often they were outdated, up to which of these times they were dropped, drops under way.
  private long outdated;
  private long dropped;
  private int dropping;

  /// Whether the kernel may have dropped the pages of the write that comes next.
  private boolean droppedSinceWrite;

  // What was read since then, and by which thread.
  private long readFrom = Long.MAX_VALUE;
  private long readTo;
  private int reader;

  KernelPages() {}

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
    last.outdate();
    if (filled) {
      filled = false;
      outdated++;
    }
  }

  /// The kernel gets these bytes for a thread, as far as a file of this size has them.
  ///
  /// @param over completes when it has, or has been refused
  public synchronized void read(
      long from, long to, long size, int thread, CompletableFuture<?> over) {
    filled = true;
    if (size < to) {
      last.read(size, over);
      endThread = thread;
    }
    if (droppedSinceWrite) {
      reader = readTo == 0 || reader == thread ? thread : SOME_THREAD;
      readFrom = Math.min(readFrom, from);
      readTo = Math.max(readTo, to);
    }
  }

  /// A thread has written these bytes. The kernel puts them into its pages first and tells of them
  /// afterwards, one write at a time. If it has dropped the pages in between, and another thread
  /// has read them again, it has them without this write.
  public synchronized void written(long from, long to, int thread) {
    filled = true;
    if (from < readTo && readFrom < to && !same(reader, thread)) {
      outdate();
    }
    droppedSinceWrite = dropping > 0;
    readFrom = Long.MAX_VALUE;
    readTo = 0;
  }

  /// For the answer to an open: whether the kernel is to drop them all before that returns.
  ///
  /// @return to be run when it has; empty if it may keep them
  public synchronized Optional<Runnable> dropAtOpen(int thread) {
    if (dropped == outdated) {
      return Optional.empty();
    }
    endThread = thread;
    return Optional.of(begin(0));
  }

  /// Whether the kernel would show zeros if it heard of a larger size.
  public synchronized boolean endIsOld() {
    return last.old();
  }

  /// Whether it was this thread that read the end last, or has had it dropped by an open since.
  public synchronized boolean endIsOf(int thread) {
    return same(endThread, thread);
  }

  /// Drops the last page if that is old; an {@link OldPages}.
  public void dropEnd(LongConsumer kernel) {
    inTurn(kernel, () -> last.old() ? OptionalLong.of(last.oldEnd()) : OptionalLong.empty());
  }

  /// Drops whatever is old; an {@link OldPages}. With nothing old it must drop nothing: the kernel
  /// would not take the size that another holder of a lock is being told.
  public void dropAll(LongConsumer kernel) {
    inTurn(kernel, this::takeOld);
  }

  private OptionalLong takeOld() {
    boolean size = sizeOld;
    sizeOld = false;
    if (dropped < outdated || last.old()) {
      return OptionalLong.of(dropped < outdated ? 0 : last.oldEnd());
    }
    return size ? OptionalLong.of(OldPages.ATTRIBUTES_ONLY) : OptionalLong.empty();
  }

  private void inTurn(LongConsumer kernel, Supplier<OptionalLong> old) {
    turn.lock();
    try {
      OptionalLong from;
      Runnable done;
      CompletableFuture<?> reads;
      synchronized (this) {
        from = old.get();
        if (from.isEmpty()) {
          return;
        }
        done = begin(from.getAsLong());
        reads = last.reads();
      }
      // The kernel would wait for them too, but so that not even SIGKILL ends this process.
      var _ = reads.join();
      kernel.accept(from.getAsLong());
      done.run();
    } finally {
      turn.unlock();
    }
  }

  private Runnable begin(long from) {
    long covers = from == 0 ? outdated : 0;
    long moment = last.moment();
    dropping++;
    droppedSinceWrite = true;
    return () -> ended(covers, moment);
  }

  private synchronized void ended(long covers, long moment) {
    dropping--;
    dropped = Math.max(dropped, covers);
    last.dropped(moment);
  }
}
