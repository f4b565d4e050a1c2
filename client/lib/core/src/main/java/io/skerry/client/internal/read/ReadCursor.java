package io.skerry.client.internal.read;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.crypto.PlaintextRange;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.storage.CoalescedRead;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Cleaner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// A sequential input stream that reads ahead within the memory budget.
public final class ReadCursor extends InputStream {
  /// Fetch size when no budget is available; smaller if the total budget is small.
  private static final int FLOOR_BYTES = 256 << 10;

  private static final int FLOORS_IN_BUDGET = 256;

  /// Alignment of the first fetch after a seek: the default block size.
  private static final int PROBE_BYTES = 64 << 10;

  /// Shorter gaps are read through, so that frequent small skips keep their read-ahead.
  private static final int READ_OVER_BYTES = 256 << 10;

  /// Maximum number of ranges per request of a fast stream.
  private static final int MAX_COALESCED_RANGES = 4;

  /// Read-ahead multiplier for fast streams while memory is ample, so that disk, network and
  /// decryption each have a request to work on (ADR 0022).
  private static final int FAST_DEPTH_FACTOR = 3;

  /// Releases the memory of streams that are never closed.
  private static final Cleaner CLEANER = Cleaner.create();

  private final ContentReader reader;
  private final long endOffset;
  private final Cleaner.Cleanable cleanable;

  /// Guarded by its own monitor, so that `close` does not wait for a read.
  private final Deque<Prefetch> prefetches = new ArrayDeque<>();

  /// Budget reserved for the current range.
  private final AtomicLong currentReserved = new AtomicLong();

  /// Extra budget for the range being decrypted, which exists as both ciphertext and plaintext.
  private final AtomicLong decryptReserved = new AtomicLong();

  private final ReadRateTracker rate = new ReadRateTracker(System::nanoTime);
  private final byte[] singleByte = new byte[1];
  private Optional<PlaintextRange> current = Optional.empty();
  private int currentOffset;
  private long fetchPosition;
  private int depth = 2;

  /// Whether nothing was read since a seek; the caller may need only a few bytes.
  private boolean afterSeek;

  private volatile boolean closed;

  /// @param reader closes this stream when it is closed
  /// @param from offset of the first byte
  /// @param endOffset offset after the last byte; at most the file size
  ReadCursor(ContentReader reader, long from, long endOffset) {
    this.endOffset = endOffset;
    this.reader = reader;
    this.fetchPosition = from;
    this.afterSeek = from > 0;
    this.cleanable =
        CLEANER.register(
            this,
            new Cleanup(prefetches, currentReserved, decryptReserved, reader.context().budget()));
  }

  /// A fetch in flight and its reserved budget.
  private record Prefetch(RangeFetch fetch, long reserved) {}

  @Override
  public synchronized int read() throws SkerryException {
    int count = read(singleByte, 0, 1);
    return count < 0 ? -1 : singleByte[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    reader.checkOpen();
    if (length == 0) {
      return 0;
    }
    if (current.isEmpty() && !advance(bytes, offset, length)) {
      return -1;
    }
    PlaintextRange plain = current.orElseThrow();
    int count = Math.min(length, plain.length() - currentOffset);
    plain.copy(currentOffset, bytes, offset, count);
    currentOffset += count;
    if (currentOffset == plain.length()) {
      plain.release(reader.context().ranges());
      current = Optional.empty();
      long unused = queuedRanges() == 0 ? decryptReserved.getAndSet(0) : 0;
      reader.context().budget().releaseReadAhead(currentReserved.getAndSet(0) + unused);
    }
    return count;
  }

  /// @param length space in the caller's buffer; a range that fits is decrypted directly into it
  private boolean advance(byte[] bytes, int offset, int length) throws SkerryException {
    fetchAhead(afterSeek ? probeEnd(length) : Long.MAX_VALUE, length);
    afterSeek = false;
    Prefetch next;
    synchronized (prefetches) {
      if (closed) {
        throw reader.closedException(); // must not look like end of file
      }
      if (prefetches.isEmpty()) {
        return false;
      }
      next = prefetches.remove();
      currentReserved.set(next.reserved());
    }
    if (next.fetch().range().length() <= length) {
      next.fetch().setTarget(bytes, offset);
    }
    boolean succeeded = false;
    try {
      current = Optional.of(reader.await(next.fetch(), () -> closed));
      succeeded = true;
    } finally {
      if (!succeeded) {
        cancelReadAhead();
        fetchPosition = next.fetch().range().position(); // a retry resumes here
      }
    }
    currentOffset = 0;
    rate.recordBytes(next.fetch().range().length());
    depth = Math.min(maxDepth(), depth + 1);
    return true;
  }

  private int maxDepth() {
    DataContext context = reader.context();
    boolean deep = rate.isFast() && context.budget().hasReadAheadHeadroom();
    return context.parallelism() * (deep ? FAST_DEPTH_FACTOR : 1);
  }

  private long probeEnd(int length) {
    long end = Math.min(fetchPosition, endOffset) + length;
    return (end + PROBE_BYTES - 1) / PROBE_BYTES * PROBE_BYTES;
  }

  /// Fills the read-ahead queue. Always makes progress: without budget it fetches the caller's read
  /// size or a small minimum.
  ///
  /// @param length space in the caller's buffer
  private void fetchAhead(long limit, int length) throws SkerryException {
    long size = Math.min(limit, endOffset);
    MemoryBudget budget = reader.context().budget();
    while (fetchPosition < size && queuedRanges() <= depth && !closed) {
      if (rate.isFast() && tryStartCoalesced(size)) {
        continue;
      }
      if (queuedRanges() == depth) {
        return;
      }
      FileRange range = reader.plan(fetchPosition, size - fetchPosition);
      long reserved = MemoryBudget.roundUp(range.length());
      long extra = Math.max(0, reserved - decryptReserved.get());
      if (queuedRanges() > 0) {
        if (!budget.tryAcquireExtraReadAhead(reserved + extra)) {
          return;
        }
      } else if (!budget.tryAcquireReadAhead(reserved + extra)) {
        int floor = (int) Math.min(FLOOR_BYTES, budget.bytes() / FLOORS_IN_BUDGET);
        start(range.blocksWithin(Math.max(length, floor)), 0);
        return;
      }
      decryptReserved.addAndGet(extra);
      start(range, reserved);
    }
  }

  /// Tries to fetch several ranges in one request, if their layout and the budget allow.
  private boolean tryStartCoalesced(long size) throws SkerryException {
    DataContext context = reader.context();
    if (context.diskCache().isPresent()) {
      return false; // any of the ranges may be in the disk cache
    }
    int maxRanges = Math.min(MAX_COALESCED_RANGES, context.parallelism());
    List<FileRange> ranges =
        reader.plan(fetchPosition, size - fetchPosition).withFollowing(maxRanges, size);
    long reserved = ranges.stream().mapToLong(it -> MemoryBudget.roundUp(it.length())).sum();
    long extra = Math.max(0, FileRange.MAX_BYTES - decryptReserved.get());
    if (ranges.size() == 1 || !context.budget().tryAcquireExtraReadAhead(reserved + extra)) {
      return false;
    }
    decryptReserved.addAndGet(extra);
    CoalescedRead coalesced =
        startOrRelease(() -> new CoalescedRead(ranges, context.nodes()), reserved);
    for (FileRange range : ranges) {
      add(RangeFetch.within(coalesced, range, context), MemoryBudget.roundUp(range.length()));
    }
    return true;
  }

  private void start(FileRange range, long reserved) {
    add(startOrRelease(() -> RangeFetch.start(range, reader.context()), reserved), reserved);
  }

  private <T> T startOrRelease(Supplier<T> call, long reserved) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      reader.context().budget().releaseReadAhead(reserved);
      throw e;
    }
  }

  private void add(RangeFetch fetch, long reserved) {
    fetchPosition += fetch.range().length();
    synchronized (prefetches) {
      prefetches.add(new Prefetch(fetch, reserved));
    }
    if (closed) {
      cancelReadAhead();
    }
  }

  /// Returns the number of ranges in the read-ahead queue.
  public int queuedRanges() {
    synchronized (prefetches) {
      return prefetches.size();
    }
  }

  /// Seeks instead of reading if the target is well beyond the ranges in flight.
  @Override
  public synchronized long skip(long count) throws IOException {
    reader.checkOpen();
    long position;
    synchronized (prefetches) {
      position =
          (prefetches.isEmpty() ? fetchPosition : prefetches.element().fetch().range().position())
              - available();
    }
    long skipped = Math.max(0, Math.min(count, endOffset - position));
    if (position + skipped - fetchPosition <= READ_OVER_BYTES) {
      return super.skip(skipped);
    }
    current.ifPresent(plain -> plain.release(reader.context().ranges()));
    current = Optional.empty();
    cancelReadAhead();
    fetchPosition = position + skipped;
    afterSeek = true;
    rate.restart();
    return skipped;
  }

  @Override
  public synchronized int available() {
    return current.map(plain -> plain.length() - currentOffset).orElse(0);
  }

  @Override
  public void close() {
    closed = true;
    cleanable.clean();
    reader.removeCursor(this);
  }

  private void cancelReadAhead() {
    new Cleanup(prefetches, currentReserved, decryptReserved, reader.context().budget()).run();
  }

  /// Cancels fetches and releases their budget. As a cleaner action, it must not reference the
  /// stream or its reader.
  private record Cleanup(
      Deque<Prefetch> prefetches,
      AtomicLong currentReserved,
      AtomicLong decryptReserved,
      MemoryBudget budget)
      implements Runnable {
    @Override
    public void run() {
      synchronized (prefetches) {
        for (Prefetch next : prefetches) {
          next.fetch().cancel();
          budget.releaseReadAhead(next.reserved());
        }
        prefetches.clear();
        budget.releaseReadAhead(currentReserved.getAndSet(0) + decryptReserved.getAndSet(0));
      }
    }
  }
}
