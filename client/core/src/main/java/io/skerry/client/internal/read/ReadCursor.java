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
  private static final int MAX_JOINT_RANGES = 4;

  /// Read-ahead multiplier for fast streams while memory is ample, so that disk, network and
  /// decryption each have a request to work on (ADR 0120).
  private static final int FAR_FACTOR = 3;

  /// Releases the memory of streams that are never closed.
  private static final Cleaner CLEANER = Cleaner.create();

  private final ContentReader reader;
  private final Cleaner.Cleanable cleaning;

  /// Guarded by its own monitor, so that `close` does not wait for a read.
  private final Deque<Ahead> ahead = new ArrayDeque<>();

  /// Budget reserved for the current range.
  private final AtomicLong held = new AtomicLong();

  /// Extra budget for the range being decrypted, which exists as both ciphertext and plaintext.
  private final AtomicLong opening = new AtomicLong();

  private final ReadRateTracker pace = new ReadRateTracker(System::nanoTime);
  private final byte[] one = new byte[1];
  private Optional<PlaintextRange> current = Optional.empty();
  private int inCurrent;
  private long planned;
  private int depth = 2;

  /// Whether nothing was read since a seek; the caller may need only a few bytes.
  private boolean jumped;

  private volatile boolean closed;

  /// @param reader closes this stream when it is closed
  /// @param from offset of the first byte
  ReadCursor(ContentReader reader, long from) {
    this.reader = reader;
    this.planned = from;
    this.jumped = from > 0;
    this.cleaning =
        CLEANER.register(this, new Drop(ahead, held, opening, reader.context().budget()));
  }

  /// A fetch in flight and its reserved budget.
  private record Ahead(RangeFetch fetch, long reserved) {}

  @Override
  public synchronized int read() throws SkerryException {
    int count = read(one, 0, 1);
    return count < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    reader.usable();
    if (length == 0) {
      return 0;
    }
    if (current.isEmpty() && !advance(bytes, offset, length)) {
      return -1;
    }
    PlaintextRange plain = current.orElseThrow();
    int count = Math.min(length, plain.length() - inCurrent);
    plain.copy(inCurrent, bytes, offset, count);
    inCurrent += count;
    if (inCurrent == plain.length()) {
      plain.release(reader.context().ranges());
      current = Optional.empty();
      long unused = waiting() == 0 ? opening.getAndSet(0) : 0;
      reader.context().budget().giveBackAhead(held.getAndSet(0) + unused);
    }
    return count;
  }

  /// @param length space in the caller's buffer; a range that fits is decrypted directly into it
  private boolean advance(byte[] bytes, int offset, int length) throws SkerryException {
    fetchAhead(jumped ? probeEnd(length) : Long.MAX_VALUE, length);
    jumped = false;
    Ahead next;
    synchronized (ahead) {
      if (closed) {
        throw reader.closedFile(); // must not look like end of file
      }
      if (ahead.isEmpty()) {
        return false;
      }
      next = ahead.remove();
      held.set(next.reserved());
    }
    if (next.fetch().range().length() <= length) {
      next.fetch().into(bytes, offset);
    }
    boolean came = false;
    try {
      current = Optional.of(reader.await(next.fetch(), () -> closed));
      came = true;
    } finally {
      if (!came) {
        drop();
        planned = next.fetch().range().position(); // a retry resumes here
      }
    }
    inCurrent = 0;
    pace.took(next.fetch().range().length());
    depth = Math.min(maxDepth(), depth + 1);
    return true;
  }

  private int maxDepth() {
    DataContext context = reader.context();
    boolean far = pace.fast() && context.budget().plentyAhead();
    return context.parallelism() * (far ? FAR_FACTOR : 1);
  }

  private long probeEnd(int length) {
    long end = Math.min(planned, reader.status().size()) + length;
    return (end + PROBE_BYTES - 1) / PROBE_BYTES * PROBE_BYTES;
  }

  /// Fills the read-ahead queue. Always makes progress: without budget it fetches the caller's read
  /// size or a small minimum.
  ///
  /// @param length space in the caller's buffer
  private void fetchAhead(long limit, int length) throws SkerryException {
    long size = Math.min(limit, reader.status().size());
    MemoryBudget budget = reader.context().budget();
    while (planned < size && waiting() <= depth && !closed) {
      if (pace.fast() && startJoint(size)) {
        continue;
      }
      if (waiting() == depth) {
        return;
      }
      FileRange range = reader.plan(planned, size - planned);
      long reserved = MemoryBudget.rounded(range.length());
      long more = Math.max(0, reserved - opening.get());
      if (waiting() > 0) {
        if (!budget.tryTakeFurther(reserved + more)) {
          return;
        }
      } else if (!budget.tryTakeAhead(reserved + more)) {
        int floor = (int) Math.min(FLOOR_BYTES, budget.bytes() / FLOORS_IN_BUDGET);
        start(range.blocksWithin(Math.max(length, floor)), 0);
        return;
      }
      opening.addAndGet(more);
      start(range, reserved);
    }
  }

  /// Tries to fetch several ranges in one request, if their layout and the budget allow.
  private boolean startJoint(long size) throws SkerryException {
    DataContext context = reader.context();
    if (context.kept().isPresent()) {
      return false; // any of the ranges may be in the disk cache
    }
    int most = Math.min(MAX_JOINT_RANGES, context.parallelism());
    List<FileRange> ranges = reader.plan(planned, size - planned).withFollowing(most, size);
    long reserved = ranges.stream().mapToLong(it -> MemoryBudget.rounded(it.length())).sum();
    long more = Math.max(0, FileRange.MAX_BYTES - opening.get());
    if (ranges.size() == 1 || !context.budget().tryTakeFurther(reserved + more)) {
      return false;
    }
    opening.addAndGet(more);
    CoalescedRead joint = begun(() -> new CoalescedRead(ranges, context.nodes()), reserved);
    for (FileRange range : ranges) {
      add(RangeFetch.within(joint, range, context), MemoryBudget.rounded(range.length()));
    }
    return true;
  }

  private void start(FileRange range, long reserved) {
    add(begun(() -> RangeFetch.start(range, reader.context()), reserved), reserved);
  }

  private <T> T begun(Supplier<T> call, long reserved) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      reader.context().budget().giveBackAhead(reserved);
      throw e;
    }
  }

  private void add(RangeFetch fetch, long reserved) {
    planned += fetch.range().length();
    synchronized (ahead) {
      ahead.add(new Ahead(fetch, reserved));
    }
    if (closed) {
      drop();
    }
  }

  /// Returns the number of ranges in the read-ahead queue.
  public int waiting() {
    synchronized (ahead) {
      return ahead.size();
    }
  }

  /// Seeks instead of reading if the target is well beyond the ranges in flight.
  @Override
  public synchronized long skip(long count) throws IOException {
    reader.usable();
    long at;
    synchronized (ahead) {
      at = (ahead.isEmpty() ? planned : ahead.element().fetch().range().position()) - available();
    }
    long skipped = Math.max(0, Math.min(count, reader.status().size() - at));
    if (at + skipped - planned <= READ_OVER_BYTES) {
      return super.skip(skipped);
    }
    current.ifPresent(plain -> plain.release(reader.context().ranges()));
    current = Optional.empty();
    drop();
    planned = at + skipped;
    jumped = true;
    pace.restart();
    return skipped;
  }

  @Override
  public synchronized int available() {
    return current.map(plain -> plain.length() - inCurrent).orElse(0);
  }

  @Override
  public void close() {
    closed = true;
    cleaning.clean();
    reader.forget(this);
  }

  private void drop() {
    new Drop(ahead, held, opening, reader.context().budget()).run();
  }

  /// Cancels fetches and releases their budget. As a cleaner action, it must not reference the
  /// stream or its reader.
  private record Drop(Deque<Ahead> ahead, AtomicLong held, AtomicLong opening, MemoryBudget budget)
      implements Runnable {
    @Override
    public void run() {
      synchronized (ahead) {
        for (Ahead next : ahead) {
          next.fetch().cancel();
          budget.giveBackAhead(next.reserved());
        }
        ahead.clear();
        budget.giveBackAhead(held.getAndSet(0) + opening.getAndSet(0));
      }
    }
  }
}
