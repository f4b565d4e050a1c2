package io.skerry.client.internal.read;

import io.grpc.Deadline;
import io.skerry.client.ContentLocation;
import io.skerry.client.DataRun;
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
import io.skerry.client.internal.time.OutageMonitor;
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
  private final ReadLease lease;
  private final ExtentPages pages = new ExtentPages();
  private final SequentialReadDetector accessPattern = new SequentialReadDetector();

  /// The fetches that threads are blocked on, so that closing can cancel them. The value tests
  /// whether the fetch's stream is closed.
  private final Map<RangeFetch, BooleanSupplier> awaited = new ConcurrentHashMap<>();

  private final Set<ReadCursor> cursors = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean refreshQueued = new AtomicBoolean();

  /// Start offsets of the pages whose chunk lease request is queued or in flight.
  private final Set<Long> pendingChunkLeases = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  /// Opens a file in one round trip, which returns attributes, extents, keys and capabilities.
  public static ContentReader open(DataContext context, RemotePath path) throws SkerryException {
    return of(context, path, context.calls().open(path), 0, /* leased= */ false);
  }

  /// Opens a file and acquires its lease immediately, so that it survives an unlink.
  ///
  /// @param position offset of the first expected read
  public static ContentReader openWithLease(
      DataContext context, RemotePath path, long position, int length) throws SkerryException {
    OpenFileReply reply =
        context.calls().openWithLease(path, ExtentPageRequest.covering(position, length));
    return of(context, path, reply, position, /* leased= */ true);
  }

  /// @param from start offset of the extents in `reply`
  /// @param leased whether the open request has already acquired the lease
  public static ContentReader of(
      DataContext context, RemotePath path, OpenFileReply reply, long from, boolean leased)
      throws SkerryException {
    FileStatus status = FileStatusMapper.status(path, reply.getAttributes());
    if (status.type() == FileType.DIRECTORY) {
      throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, path.toString());
    }
    ContentReader reader = new ContentReader(context, path, status, reply);
    reader.pages.put(ExtentPage.of(path, reply, from));
    context.leases().add(reader.lease, reply.getOpenFileLeaseMillis(), leased);
    return reader;
  }

  private ContentReader(
      DataContext context, RemotePath path, FileStatus status, OpenFileReply opened) {
    this.context = context;
    this.path = path;
    this.status = status;
    this.lease = new ReadLease(context, path, status, opened, this::onLeaseRenewed);
  }

  public FileStatus status() {
    return status;
  }

  /// Returns a path that survives renames and unlinks while the file is open.
  public RemotePath inodePath() {
    return path.from(new StartInode(status.inode(), lease.handle()));
  }

  DataContext context() {
    return context;
  }

  /// Reads up to length bytes.
  ///
  /// @return bytes read, -1 at the end of the file
  public int read(long position, byte[] bytes, int offset, int length) throws SkerryException {
    checkOpen();
    if (length == 0) {
      return 0;
    }
    if (position >= status.size()) {
      return -1;
    }
    int requested = (int) Math.min(length, status.size() - position);
    try (RangeQueue queue = new RangeQueue(this, accessPattern)) {
      queue.add(position, ByteBuffer.wrap(bytes, offset, requested));
      queue.awaitAll();
    }
    return requested;
  }

  /// Fills all target buffers. Their positions advance only if every read succeeds.
  public void read(List<ReadRange> ranges) throws SkerryException {
    checkOpen();
    for (ReadRange range : ranges) {
      if (range.position() > status.size() - range.target().remaining()) {
        throw path.failure(
            ErrorCode.OUT_OF_RANGE,
            "the range at " + range.position() + " extends past the file size of " + status.size());
      }
    }
    try (RangeQueue queue = new RangeQueue(this, accessPattern)) {
      for (ReadRange range : ranges) {
        queue.add(range.position(), range.target());
      }
      queue.awaitAll();
    }
    ranges.forEach(range -> range.target().position(range.target().limit()));
  }

  /// Returns a stream with read-ahead from an offset.
  public ReadCursor stream(long from) {
    return stream(from, Long.MAX_VALUE);
  }

  ReadCursor stream(long from, long length) {
    ReadCursor cursor = new ReadCursor(this, from, from + Math.min(length, status.size() - from));
    cursors.add(cursor);
    return cursor;
  }

  public boolean hasOpenStreams() {
    return !cursors.isEmpty();
  }

  void removeCursor(ReadCursor cursor) {
    cursors.remove(cursor);
    awaited.entrySet().stream()
        .filter(it -> it.getValue().getAsBoolean())
        .forEach(it -> it.getKey().cancel());
  }

  /// Returns the storage locations of a range, clipped to the file size.
  public List<ContentLocation> locations(long position, long length) throws SkerryException {
    checkOpen();
    long end = position + Math.min(length, Math.max(0, status.size() - position));
    List<ContentLocation> locations = new ArrayList<>();
    long offset = position;
    while (offset < end) {
      ContentLocation next = page(offset).location(offset, end);
      locations.add(next);
      offset += next.length();
    }
    return locations;
  }

  List<DataRun> runs() throws SkerryException {
    checkOpen();
    List<DataRun> runs = new ArrayList<>();
    for (long offset = 0; offset < status.size(); ) {
      DataRun next = page(offset).run(offset, status.size());
      offset += next.length();
      DataRun last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
      if (last != null
          && last.chunk().equals(next.chunk())
          && (last.chunk().isEmpty() || last.chunkOffset() + last.length() == next.chunkOffset())) {
        runs.set(
            runs.size() - 1,
            new DataRun(
                last.length() + next.length(),
                last.chunk(),
                last.salt(),
                last.chunkOffset(),
                last.chunkLength()));
      } else {
        runs.add(next);
      }
    }
    return runs;
  }

  /// Returns the first offset at or after `from` in a hole, or in data; the size if there is none.
  long seek(long from, boolean hole) throws SkerryException {
    if (from < 0) {
      throw new IllegalArgumentException("negative position: " + from);
    }
    checkOpen();
    long size = status.size();
    if (status.holeBytes() == 0) {
      return hole ? size : Math.min(from, size);
    }
    for (long offset = from; offset < size; ) {
      ContentLocation next = page(offset).location(offset, size);
      if (next.hole() == hole) {
        return offset;
      }
      offset += next.length();
    }
    return size;
  }

  /// Returns the number of bytes from a position within the file to the end of its extent page.
  public long bytesToPageEnd(long position) throws SkerryException {
    return page(position).to() - position;
  }

  /// Returns the range to fetch at a position, at most `requested` bytes long.
  FileRange plan(long position, long requested) throws SkerryException {
    return FileRange.plan(page(position), position, requested);
  }

  private RangeFetch start(long position, long requested) throws SkerryException {
    return RangeFetch.start(plan(position, requested), context);
  }

  /// Waits for a range. If all replicas fail, retries with new locations and grants for the same
  /// version until the call deadline.
  PlaintextRange await(RangeFetch first, BooleanSupplier streamClosed) throws SkerryException {
    Deadline deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
    Backoff backoff = new Backoff();
    RangeFetch fetch = first;
    FileRange range = first.range();
    try (OutageMonitor.Wait wait = context.outages().begin(OutageMonitor.Servers.STORAGE)) {
      while (true) {
        long throttled = context.nodes().throttledReads();
        Optional<PlaintextRange> plain = awaitFetch(fetch, streamClosed);
        if (plain.isPresent()) {
          wait.onResponse();
          context.calls().requireLocks(path, status.inode());
          return plain.get();
        }
        if (fetch.isThrottled() && context.nodes().throttledReads() != throttled) {
          deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
        } else if (context.outages().isHard() && fetch.mayRecover()) {
          wait.onRetry(fetch.failures());
          deadline = Deadline.after(context.callTimeout().toNanos(), TimeUnit.NANOSECONDS);
        }
        // On a slow link, the grants may expire before the other replicas are tried.
        boolean grantExpired =
            fetch == first
                && !fetch.hasStoreFailed()
                && !ExtentPage.isGrantValid(range.dataExtent().located().grantedAtNanos());
        if ((deadline.isExpired() && !grantExpired) || (fetch != first && fetch.isInvalid())) {
          // its chunks may have been garbage-collected
          throw lease.isSuperseded() ? versionConflict() : fetch.unreadable(path);
        }
        if (!hasNewerGrants(fetch.range())) {
          backoff.sleep(deadline);
          expireGrants(range.position());
        }
        fetch = start(range.position(), range.length());
        if (fetch.range().length() != range.length()) {
          return readInParts(fetch, range, streamClosed); // the data moved to other chunks
        }
      }
    } catch (InterruptedException e) {
      fetch.cancel();
      Thread.currentThread().interrupt();
      throw path.failure(ErrorCode.UNAVAILABLE, "interrupted while reading", e);
    }
  }

  /// Reads a range that now spans several extents.
  ///
  /// @param first the fetch of its first part
  private PlaintextRange readInParts(
      RangeFetch first, FileRange range, BooleanSupplier streamClosed) throws SkerryException {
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

  private Optional<PlaintextRange> awaitFetch(RangeFetch fetch, BooleanSupplier streamClosed)
      throws SkerryException, InterruptedException {
    awaited.put(fetch, streamClosed);
    try {
      if (closed || streamClosed.getAsBoolean()) {
        fetch.cancel();
      }
      Optional<PlaintextRange> plain = fetch.awaitPlaintext();
      if (closed || streamClosed.getAsBoolean()) {
        throw closedException();
      }
      return plain;
    } catch (UnreadableBlockException e) {
      fetch.cancel();
      throw path.failure(e.code(), String.valueOf(e.getMessage()), e);
    } finally {
      awaited.remove(fetch);
    }
  }

  private synchronized ExtentPage page(long position) throws SkerryException {
    Optional<ExtentPage> cached = pages.first(page -> page.canRead(position));
    if (cached.isPresent()) {
      return cached.get();
    }
    // Reload an expired page from its original start; new overlapping pages could evict that part.
    Optional<ExtentPage> expired = pages.first(page -> page.contains(position));
    if (expired.isPresent()) {
      ExtentPage reloaded = load(expired.get().from(), ExtentPages.reloadSize(expired.get()));
      pages.put(reloaded);
      if (reloaded.contains(position)) {
        return reloaded;
      }
    }
    ExtentPage loaded = load(position, pages.pageSizeAt(position));
    pages.put(loaded);
    return loaded;
  }

  private ExtentPage load(long position, int extents) throws SkerryException {
    OpenFileReply reply;
    try {
      reply = lease.load(new ExtentPageRequest(position, extents));
    } catch (SkerryException e) {
      if (lease.isSuperseded()) {
        return loadSuperseded(position);
      }
      throw e.errorCode() == ErrorCode.VERSION_CONFLICT ? versionConflict() : e;
    }
    ExtentPage page = ExtentPage.of(path, reply, position);
    if (!page.canRead(position)) {
      throw path.failure(
          ErrorCode.INTERNAL, "the server's extents do not cover offset " + position);
    }
    return page;
  }

  /// Renews a cached page of a superseded version, which stays readable while its chunks are
  /// leased.
  private ExtentPage loadSuperseded(long position) throws SkerryException {
    return renewOrFail(
        pages.first(page -> page.contains(position)).orElseThrow(this::versionConflict));
  }

  private ExtentPage renewOrFail(ExtentPage page) throws SkerryException {
    try {
      return lease.renewPage(page);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      SkerryException conflict = versionConflict();
      conflict.addSuppressed(e);
      throw conflict;
    }
  }

  /// Chunk leases are urgent. Location refreshes are not, and may be due for every open file, so
  /// they are queued.
  private void onLeaseRenewed() {
    if (lease.isSuperseded()) {
      pagesToRenew().forEach(this::scheduleChunkLease);
    } else if (!refreshQueued.getAndSet(true)) {
      context
          .leases()
          .runInBackground(() -> {
            refreshQueued.set(false);
            pagesToRenew().forEach(this::renewPage);
          });
    }
  }

  private synchronized List<ExtentPage> pagesToRenew() {
    return pages.all(page -> !closed && lease.needsRenewal(page));
  }

  private void scheduleChunkLease(ExtentPage page) {
    if (pendingChunkLeases.add(page.from())) {
      Runnable call =
          () -> {
            try {
              renewPage(page);
            } finally {
              pendingChunkLeases.remove(page.from());
            }
          };
      context.leases().submitChunkLease(lease, call);
    }
  }

  /// Renews the chunk lease of a superseded version, or fetches the new locations of a current one.
  private void renewPage(ExtentPage page) {
    if (closed) {
      return;
    }
    try {
      ExtentPage renewed = lease.renewPage(page);
      synchronized (this) {
        pages.replace(page, renewed);
      }
    } catch (SkerryException e) {
      // Retried with the next renewal. A read that fails in the meantime reports its own error.
    }
  }

  /// Lets read-ahead ranges that failed together share the first one's refresh.
  private synchronized boolean hasNewerGrants(FileRange range) {
    return pages.first(page -> page.hasNewerGrants(range)).isPresent();
  }

  /// Forces the next read at this position to fetch new locations and grants.
  private synchronized void expireGrants(long position) {
    pages.expire(position);
  }

  private SkerryException versionConflict() {
    if (status.isHistory()) {
      return path.failure(
          ErrorCode.STALE, "the snapshot or file version was deleted during the read");
    }
    return path.failure(
        ErrorCode.VERSION_CONFLICT,
        "the file was modified by another writer during the read; open it again");
  }

  void checkOpen() throws SkerryException {
    if (closed) {
      throw closedException();
    }
  }

  SkerryException closedException() {
    return path.failure(ErrorCode.INVALID_ARGUMENT, "the file is closed");
  }

  /// Closes the reader and cancels reads in progress.
  public void close() {
    closed = true;
    context.leases().release(lease);
    awaited.keySet().forEach(RangeFetch::cancel);
    cursors.forEach(ReadCursor::close); // frees their share of the memory budget
  }
}
