package io.skerry.client.internal.read;

import io.grpc.Deadline;
import io.skerry.client.ContentLocation;
import io.skerry.client.FileStatus;
import io.skerry.client.ReadRange;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.crypto.PlaintextRange;
import io.skerry.client.internal.crypto.UnreadableBlockException;
import io.skerry.client.internal.layout.ExtentPage;
import io.skerry.client.internal.layout.ExtentPageRequest;
import io.skerry.client.internal.layout.ExtentPages;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.namespace.FileStatusMapper;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.client.internal.time.Backoff;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Reads one version of a file at arbitrary positions. Thread-safe.
public final class ContentReader {
  private final DataContext context;
  private final RemotePath path;
  private final FileStatus status;
  private final ReadLease hold;
  private final ExtentPages pages = new ExtentPages();
  private final SequentialReadDetector streak = new SequentialReadDetector();

  /// The fetches that threads are blocked on, so that closing can cancel them. The value tests
  /// whether the fetch's stream is closed.
  private final Map<RangeFetch, BooleanSupplier> awaited = new ConcurrentHashMap<>();

  private final Set<ReadCursor> cursors = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean renewalWaits = new AtomicBoolean();

  /// Start offsets of the pages whose chunk lease request is queued or in flight.
  private final Set<Long> beingHeld = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  /// Opens a file in one round trip, which returns attributes, extents, keys and capabilities.
  public static ContentReader open(DataContext context, RemotePath path) throws SkerryException {
    return of(context, path, context.calls().open(path), 0, /* leased= */ false);
  }

  /// Opens a file and acquires its lease immediately, so that it survives an unlink.
  ///
  /// @param position offset of the first expected read
  public static ContentReader openHeld(
      DataContext context, RemotePath path, long position, int length) throws SkerryException {
    OpenFileReply reply = context.calls().openHeld(path, ExtentPageRequest.over(position, length));
    return of(context, path, reply, position, /* leased= */ true);
  }

  /// @param from start offset of the extents in `reply`
  /// @param leased whether the open request has already acquired the lease
  public static ContentReader of(
      DataContext context, RemotePath path, OpenFileReply reply, long from, boolean held)
      throws SkerryException {
    FileStatus status = FileStatusMapper.status(path, reply.getAttributes());
    if (status.type() == FileType.DIRECTORY) {
      throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, path.toString());
    }
    ContentReader reader = new ContentReader(context, path, status, reply);
    reader.pages.keep(ExtentPage.of(path, reply, from));
    context.open().add(reader.hold, reply.getHoldMillis(), held);
    return reader;
  }

  private ContentReader(
      DataContext context, RemotePath path, FileStatus status, OpenFileReply opened) {
    this.context = context;
    this.path = path;
    this.status = status;
    this.hold = new ReadLease(context, path, status, opened, this::told);
  }

  public FileStatus status() {
    return status;
  }

  /// Returns a path that survives renames and unlinks while the file is open.
  public RemotePath byNumber() {
    return path.from(new StartInode(status.inode(), hold.handle()));
  }

  DataContext context() {
    return context;
  }

  /// Reads up to length bytes.
  ///
  /// @return bytes read, -1 at the end of the file
  public int read(long position, byte[] bytes, int offset, int length) throws SkerryException {
    usable();
    if (length == 0) {
      return 0;
    }
    if (position >= status.size()) {
      return -1;
    }
    int wanted = (int) Math.min(length, status.size() - position);
    try (RangeQueue queue = new RangeQueue(this, streak)) {
      queue.add(position, ByteBuffer.wrap(bytes, offset, wanted));
      queue.awaitAll();
    }
    return wanted;
  }

  /// Fills all target buffers. Their positions advance only if every read succeeds.
  public void read(List<ReadRange> ranges) throws SkerryException {
    usable();
    for (ReadRange range : ranges) {
      if (range.position() > status.size() - range.target().remaining()) {
        String reason = ": the range at " + range.position() + " extends past the file size of " + status.size();
        throw new SkerryException(ErrorCode.OUT_OF_RANGE, path.toString(), path + reason);
      }
    }
    try (RangeQueue queue = new RangeQueue(this, streak)) {
      for (ReadRange range : ranges) {
        queue.add(range.position(), range.target());
      }
      queue.awaitAll();
    }
    ranges.forEach(range -> range.target().position(range.target().limit()));
  }

  /// Returns a stream with read-ahead from an offset.
  public ReadCursor stream(long from) {
    ReadCursor cursor = new ReadCursor(this, from);
    cursors.add(cursor);
    return cursor;
  }

  public boolean streams() {
    return !cursors.isEmpty();
  }

  void forget(ReadCursor cursor) {
    cursors.remove(cursor);
    awaited.entrySet().stream()
        .filter(it -> it.getValue().getAsBoolean())
        .forEach(it -> it.getKey().cancel());
  }

  /// Returns the storage locations of a range, clipped to the file size.
  public List<ContentLocation> locations(long position, long length) throws SkerryException {
    usable();
    long end = position + Math.min(length, Math.max(0, status.size() - position));
    List<ContentLocation> locations = new ArrayList<>();
    long at = position;
    while (at < end) {
      ContentLocation next = page(at).location(at, end);
      locations.add(next);
      at += next.length();
    }
    return locations;
  }

  /// Returns the number of bytes from a position within the file to the end of its extent page.
  public long onePage(long position) throws SkerryException {
    return page(position).to() - position;
  }

  /// Returns the range to fetch at a position, at most `requested` bytes long.
  FileRange plan(long position, long wanted) throws SkerryException {
    return FileRange.plan(page(position), position, wanted);
  }

  private RangeFetch start(long position, long wanted) throws SkerryException {
    return RangeFetch.start(plan(position, wanted), context);
  }

  /// Waits for a range. If all replicas fail, retries with new locations and grants for the same
  /// version until the call deadline.
  PlaintextRange await(RangeFetch first, BooleanSupplier streamClosed) throws SkerryException {
    Deadline deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    Backoff pause = new Backoff();
    RangeFetch fetch = first;
    FileRange range = first.range();
    try {
      while (true) {
        Optional<PlaintextRange> plain = waited(fetch, streamClosed);
        if (plain.isPresent()) {
          context.calls().requireLocks(path, status.inode());
          return plain.get();
        }
        // On a slow link, the grants may expire before the other replicas are tried.
        boolean outlived =
            fetch == first && !ExtentPage.readable(range.run().placed().grantedAtNanos());
        if (deadline.isExpired() && !outlived) {
          // its chunks may have been garbage-collected
          throw hold.gone() ? changed() : fetch.unreadable(path); 
        }
        if (!placedAnew(fetch.range())) {
          pause.take(deadline);
          expireGrants(range.position());
        }
        fetch = start(range.position(), range.length());
        if (fetch.range().length() != range.length()) {
          return joined(fetch, range, streamClosed); // the data moved to other chunks
        }
      }
    } catch (InterruptedException e) {
      fetch.cancel();
      Thread.currentThread().interrupt();
      throw new SkerryException(
          ErrorCode.UNAVAILABLE, path.toString(), path + ": interrupted while reading", e);
    }
  }

  /// Reads a range that now spans several extents.
  ///
  /// @param first the fetch of its first part
  private PlaintextRange joined(RangeFetch first, FileRange range, BooleanSupplier streamClosed)
      throws SkerryException {
    byte[] bytes = new byte[range.length()];
    RangeFetch fetch = first;
    int done = 0;
    while (true) {
      PlaintextRange part = await(fetch, streamClosed);
      part.copy(0, bytes, done, part.length());
      done += part.length();
      part.release(context.ranges());
      if (done == bytes.length) {
        return PlaintextRange.of(bytes, 0, done);
      }
      fetch = start(range.position() + done, bytes.length - done);
    }
  }

  private Optional<PlaintextRange> waited(RangeFetch fetch, BooleanSupplier streamClosed)
      throws SkerryException, InterruptedException {
    awaited.put(fetch, streamClosed);
    try {
      if (closed || streamClosed.getAsBoolean()) {
        fetch.cancel();
      }
      Optional<PlaintextRange> plain = fetch.plain();
      if (closed || streamClosed.getAsBoolean()) {
        throw closedFile();
      }
      return plain;
    } catch (UnreadableBlockException e) {
      fetch.cancel();
      throw new SkerryException(e.code(), path.toString(), path + ": " + e.getMessage(), e);
    } finally {
      awaited.remove(fetch);
    }
  }

  private synchronized ExtentPage page(long position) throws SkerryException {
    Optional<ExtentPage> kept = pages.first(page -> page.covers(position));
    if (kept.isPresent()) {
      return kept.get();
    }
    // Reload an expired page from its original start; new overlapping pages could evict that part.
    Optional<ExtentPage> old = pages.first(page -> page.reaches(position));
    if (old.isPresent()) {
      ExtentPage again = load(old.get().from(), ExtentPages.wantedAgain(old.get()));
      pages.keep(again);
      if (again.reaches(position)) {
        return again;
      }
    }
    ExtentPage loaded = load(position, pages.wantedAt(position));
    pages.keep(loaded);
    return loaded;
  }

  private ExtentPage load(long position, int extents) throws SkerryException {
    OpenFileReply reply;
    try {
      reply = hold.load(new ExtentPageRequest(position, extents));
    } catch (SkerryException e) {
      if (hold.gone()) {
        return loadGone(position);
      }
      throw e.errorCode() == ErrorCode.VERSION_CONFLICT ? changed() : e;
    }
    ExtentPage page = ExtentPage.of(path, reply, position);
    if (!page.covers(position)) {
      throw new SkerryException(
          ErrorCode.INTERNAL, path.toString(), path + ": the server's extents do not cover offset " + position);
    }
    return page;
  }

  /// Renews a cached page of a superseded version, which stays readable while its chunks are
  /// leased.
  private ExtentPage loadGone(long position) throws SkerryException {
    return renewed(pages.first(page -> page.reaches(position)).orElseThrow(this::changed));
  }

  private ExtentPage renewed(ExtentPage page) throws SkerryException {
    try {
      return hold.renewed(page);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      SkerryException changed = changed();
      changed.addSuppressed(e);
      throw changed;
    }
  }

  /// Chunk leases are urgent. Location refreshes are not, and may be due for every open file, so
  /// they are queued.
  private void told() {
    if (hold.gone()) {
      lapsing().forEach(this::holdChunks);
    } else if (!renewalWaits.getAndSet(true)) {
      context
          .open()
          .later(
              () -> {
                renewalWaits.set(false);
                lapsing().forEach(this::keep);
              });
    }
  }

  private synchronized List<ExtentPage> lapsing() {
    return pages.all(page -> !closed && hold.lapses(page));
  }

  private void holdChunks(ExtentPage page) {
    if (beingHeld.add(page.from())) {
      Runnable call =
          () -> {
            try {
              keep(page);
            } finally {
              beingHeld.remove(page.from());
            }
          };
      context.open().holdChunks(hold, call);
    }
  }

  /// Renews the chunk lease of a superseded version, or fetches the new locations of a current one.
  private void keep(ExtentPage page) {
    if (closed) {
      return;
    }
    try {
      ExtentPage renewed = hold.renewed(page);
      synchronized (this) {
        pages.replace(page, renewed);
      }
    } catch (SkerryException e) {
      // Retried with the next renewal. A read that fails in the meantime reports its own error.
    }
  }

  /// Lets read-ahead ranges that failed together share the first one's refresh.
  private synchronized boolean placedAnew(FileRange range) {
    return pages.first(page -> page.newerThan(range)).isPresent();
  }

  /// Forces the next read at this position to fetch new locations and grants.
  private synchronized void expireGrants(long position) {
    pages.expire(position);
  }

  private SkerryException changed() {
    return new SkerryException(
        ErrorCode.VERSION_CONFLICT,
        path.toString(),
        path + ": the file was modified by another writer during the read; open it again");
  }

  void usable() throws SkerryException {
    if (closed) {
      throw closedFile();
    }
  }

  SkerryException closedFile() {
    return new SkerryException(
        ErrorCode.INVALID_ARGUMENT, path.toString(), path + ": the file is closed");
  }

  /// Closes the reader and cancels reads in progress.
  public void close() {
    closed = true;
    context.open().forget(hold);
    awaited.keySet().forEach(RangeFetch::cancel);
    cursors.forEach(ReadCursor::close); // frees their share of the memory budget
  }
}
