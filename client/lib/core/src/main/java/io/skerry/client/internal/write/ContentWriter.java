package io.skerry.client.internal.write;

import io.skerry.client.CommitAttributes;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.Timestamps;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.namespace.IncrementalExtentRemoval;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.session.HeldLocks;
import io.skerry.client.internal.storage.Failures;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Writes file data sequentially or at arbitrary offsets. Errors are sticky: earlier commits
/// remain, and nothing further is committed. The exception is an outage, after which the next call
/// continues the interrupted work (ADR 0039). Thread-safe.
public final class ContentWriter {
  /// Amount of stored data at which a staged file is committed.
  static final long CHECKPOINT_BYTES = 32L << 20;

  private static final Set<ErrorCode> OUTAGES =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NOT_ENOUGH_REPLICAS);

  /// A call this soon after an unreported timeout reports it instead of waiting for another.
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final DataContext context;
  private final RemotePath path;
  private final WriteHandle handle;
  private final CreateOptions options;
  private final WrittenRanges written = new WrittenRanges();
  private final CommitTracker commits;
  private final WriteLease lease;
  private final ChunkPipeline chunks;

  /// Not an `Optional`: recording an `OutOfMemoryError` must not allocate.
  private @Nullable Throwable failure;

  private long position;
  private boolean closed;

  /// Set for editors. As on a local disk, their new file survives a failure, because other
  /// processes may have it open.
  private boolean keepOnFailure;

  /// Set for staged files, whose offsets only ascend and whose commits are not visible.
  private boolean staged;

  /// Whether the current commit leaves no chunks in flight.
  private boolean commitsAll;

  private Optional<Backlog> backlog = Optional.empty();

  /// The error of the last write, unless a write or sync has succeeded since.
  private Optional<SkerryException> refusedWrite = Optional.empty();

  /// The locks under which uncommitted data was written.
  private Optional<HeldLocks.FencingToken> lock = Optional.empty();

  /// The rest of a write that an outage interrupted, so that every write is accepted entirely or
  /// not at all.
  ///
  /// @param end the file offset at which the data ends
  private record Backlog(long end, ByteBuffer data, SkerryException cause, long sinceNanos) {}

  private ContentWriter(
      DataContext context,
      RemotePath path,
      WriteHandle handle,
      CreateOptions options,
      boolean shared) {
    this.context = context;
    this.path = path;
    this.handle = options.waitForAllReplicas() ? handle.waitingForAll() : handle;
    this.options = options;
    this.commits = new CommitTracker(context, path, this.handle, options, shared);
    this.lease = commits.lease();
    this.chunks =
        new ChunkPipeline(context.budget(), () -> commits.isInline(position, written.end()));
    lease.setWriter(this);
  }

  /// Creates or opens the file, or prepares to create it with the first commit.
  public static ContentWriter open(DataContext context, RemotePath path, CreateOptions options)
      throws SkerryException {
    checkTime(path, options.mtime());
    WriteHandle handle =
        options.ifExists() == CreateOptions.IfExists.FAIL_AT_COMMIT
            ? context.preallocated().take(path, context.nodes().suspects())
            : context.calls().openForWrite(path, options);
    return of(context, path, options, handle).checkExpectedVersion();
  }

  static ContentWriter of(
      DataContext context, RemotePath path, CreateOptions options, WriteHandle handle) {
    boolean updates = options.ifExists() == CreateOptions.IfExists.UPDATE;
    return new ContentWriter(context, path, handle, options, updates);
  }

  private ContentWriter checkExpectedVersion() throws SkerryException {
    if (options.expected().isPresent() && !isSameVersion(options.expected().get(), status())) {
      abort();
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path.toString());
    }
    return this;
  }

  /// Rejects an out-of-range time early; at the commit it would cause the loss of written data.
  private static void checkTime(RemotePath path, Optional<Instant> time) throws SkerryException {
    Timestamps.toNanos(path.toString(), time);
  }

  private static boolean isSameVersion(FileStatus expected, FileStatus current) {
    return expected.inode() == current.inode() && expected.version() == current.version();
  }

  /// Opens the file for an editor, which tolerates concurrent commits by other clients.
  static ContentWriter openShared(
      DataContext context, ContentCalls opener, RemotePath path, CreateOptions options)
      throws SkerryException {
    checkTime(path, options.mtime());
    WriteHandle handle =
        context.leases().callWithLease(path, () -> opener.openForWrite(path, options));
    ContentWriter writer =
        new ContentWriter(context, path, handle, options, /* shared= */ true)
            .checkExpectedVersion();
    writer.keepOnFailure = true;
    return writer;
  }

  /// Returns a writer for a staged file. Offsets must ascend.
  static ContentWriter ofStaged(DataContext context, RemotePath path, ContentCalls.Staged file) {
    ContentWriter writer = of(context, path, CreateOptions.defaults(), file.handle());
    writer.commits.expectVersion(file.reference().getVersion());
    writer.staged = true;
    return writer;
  }

  /// Returns the version that this writer's last change created.
  synchronized long version() {
    return commits.expectedVersion();
  }

  /// Records a change that the caller made to the file after a [#sync].
  synchronized void advanceTo(FileStatus current, long version) {
    commits.setStatus(current);
    commits.expectVersion(version);
  }

  public synchronized void write(byte[] bytes, int offset, int length) throws SkerryException {
    write(position(), bytes, offset, length);
  }

  /// Writes at a file offset; a gap past the end reads as zeros. Not for append mode.
  synchronized void write(long fileOffset, byte[] bytes, int offset, int length)
      throws SkerryException {
    checkOpen();
    if (length == 0) {
      return;
    }
    try {
      runResumably(this::resume);
    } catch (SkerryException e) {
      refusedWrite = Optional.of(e);
      throw e;
    }
    refusedWrite = Optional.empty();
    commits.setKeepMtime(false);
    runOrFail(() -> accept(fileOffset + length, ByteBuffer.wrap(bytes, offset, length)));
  }

  private void accept(long end, ByteBuffer data) throws SkerryException, InterruptedException {
    try {
      append(end, data);
    } catch (SkerryException e) {
      if (!canResumeAfter(e)) {
        throw e;
      }
      ByteBuffer rest = ByteBuffer.allocate(data.remaining()).put(data).flip();
      backlog = Optional.of(new Backlog(end, rest, e, System.nanoTime()));
    }
  }

  @SuppressWarnings("ByteBufferBackingArray") // the buffers wrap whole arrays
  private void append(long end, ByteBuffer data) throws SkerryException, InterruptedException {
    recordLock();
    moveTo(end - data.remaining(), data.remaining());
    while (data.hasRemaining()) {
      int appended = writableChunk().append(data.array(), data.position(), data.remaining());
      data.position(data.position() + appended);
      written.add(position, position + appended);
      position += appended;
    }
  }

  private void recordLock() {
    if (lock.isEmpty() && commits.status().isPresent()) {
      lock = context.calls().lockToken(path, commits.inode());
    }
  }

  synchronized void resumeOrFail() throws SkerryException {
    runOrFail(this::resume);
  }

  /// Completes the commit and the write that an outage interrupted, if any.
  private void resume() throws SkerryException, InterruptedException {
    if (backlog.isPresent() && System.nanoTime() - backlog.get().sinceNanos() < REPORT_NANOS) {
      throw Failures.copyOf(backlog.get().cause());
    }
    if (commits.isUnfinished()) {
      finishCommit();
    }
    if (backlog.isPresent()) {
      append(backlog.get().end(), backlog.get().data());
      backlog = Optional.empty();
    }
  }

  /// Ranges within a commit must not overlap, so overwriting uncommitted data forces a commit
  /// first.
  private void moveTo(long fileOffset, int length) throws SkerryException, InterruptedException {
    if (written.overlaps(fileOffset, fileOffset + length)) {
      commit(chunks.takeAll(), CommitAttributes.NONE);
    } else if (fileOffset != position && staged) {
      chunks.skipTo(fileOffset);
    } else if (fileOffset != position) {
      chunks.moveTo(fileOffset, length);
    }
    position = fileOffset;
  }

  private PendingChunk writableChunk() throws SkerryException, InterruptedException {
    Optional<PendingChunk> current = chunks.writableChunk();
    if (current.isPresent()) {
      return current.get();
    }
    if (chunks.isFull()) {
      commit(chunks.takeAll(), CommitAttributes.NONE);
    } else if (staged && chunks.storedBytes() >= CHECKPOINT_BYTES) {
      commits.begin(chunks.takeStored(), CommitAttributes.NONE, /* closes= */ false);
      commitsAll = false;
      finishCommit();
    }
    PendingChunk chunk = new PendingChunk(context, path, handle, commits.allocator(), position);
    chunk.memory().onMemoryPressure(() -> flushIdle(chunk));
    chunks.begin(chunk);
    return chunk;
  }

  private synchronized void flushIdle(PendingChunk chunk) {
    try {
      runResumably(() -> chunks.flushIdle(chunk));
    } catch (SkerryException | RuntimeException e) {
      // The next call retries, or reports a sticky error.
    }
  }

  /// Makes everything written so far durable and visible.
  public synchronized void sync() throws SkerryException {
    sync(CommitAttributes.NONE);
  }

  /// Commits pending writes, if any, together with these attributes.
  synchronized void sync(CommitAttributes attributes) throws SkerryException {
    checkOpen();
    checkTime(path, attributes.atime());
    checkTime(path, attributes.mtime());
    runResumably(() -> {
      resume();
      List<NewChunk> stored = chunks.takeAll();
      if (!stored.isEmpty() || commits.needsCommit()) {
        commit(stored, attributes);
      }
    });
    refusedWrite = Optional.empty();
    lock = Optional.empty();
  }

  /// See [OpenWriters#keepMtime]. Never blocks.
  void keepMtime() {
    commits.setKeepMtime(true);
  }

  /// Commits, and returns true, if the writer is usable and has uncommitted changes.
  synchronized boolean syncIfWritten() throws SkerryException {
    boolean pending = !closed && failure == null && (backlog.isPresent() || !written.isEmpty());
    if (pending) {
      sync();
    }
    return pending;
  }

  private void commit(List<NewChunk> stored, CommitAttributes attributes)
      throws SkerryException, InterruptedException {
    if (lock.filter(HeldLocks.FencingToken::isLost).isPresent()) {
      throw HeldLocks.lostFailure().forPath(path.toString()); // even if it was released since
    }
    commits.begin(stored, attributes, closed && lease.stopRenewing());
    commitsAll = true;
    finishCommit();
  }

  private void finishCommit() throws SkerryException, InterruptedException {
    commits.finish();
    if (commitsAll) {
      commits.allocator().clear();
    }
    written.clear();
  }

  /// Commits, then shrinks or zero-extends the file.
  synchronized void truncate(long size) throws SkerryException {
    sync();
    runResumably(() ->
        commits.setStatus(
            IncrementalExtentRemoval.truncate(
                size, this::truncateOnce, () -> context.calls().size(lease.inodePath()))));
  }

  private FileStatus truncateOnce(long size) throws SkerryException {
    return context
        .leases()
        .callWithLease(
            lease.inodePath(),
            () -> context.calls().truncate(path, commits.inode(), lease.handle(), size));
  }

  /// Returns the locally known size, including uncommitted writes. Not for append mode.
  synchronized long size() {
    return Math.max(
        Math.max(commits.baseSize(), written.end()), backlog.map(Backlog::end).orElse(0L));
  }

  /// Updates the attributes with changes by other clients.
  synchronized void updateStatus(FileStatus current) {
    commits.setStatus(current);
  }

  /// Returns whether a commit would change the file.
  synchronized boolean isDirty() {
    return commits.replaces() || backlog.isPresent() || !written.isEmpty();
  }

  /// Returns whether a commit would change existing bytes in this range. Not for append mode.
  synchronized boolean isRangeDirty(long start, long end) {
    return commits.replaces() || backlog.isPresent() || written.overlaps(start, end);
  }

  /// Commits pending writes and closes the file. Idempotent.
  public synchronized void close() throws SkerryException {
    if (closed) {
      if (failure instanceof SkerryException e && OUTAGES.contains(e.errorCode())) {
        throw Failures.copyOf(e); // a retry must not appear to succeed
      }
      return;
    }
    closed = true;
    try {
      checkNotFailed();
      runOrFail(this::commitLast);
    } finally {
      if (failure != null) {
        discard();
      }
    }
  }

  private void commitLast() throws SkerryException, InterruptedException {
    if (refusedWrite.isPresent() && commits.needsCommit()) {
      // Probably the cleanup after that failure, which must not publish a truncated file.
      throw Failures.copyOf(refusedWrite.get());
    }
    resume();
    List<NewChunk> stored = chunks.takeAll();
    Optional<Instant> mtime = options.mtime().filter(any -> !commits.keepsMtime());
    if (!stored.isEmpty() || commits.needsCommit()) {
      commit(stored, CommitAttributes.ofTimes(Optional.empty(), mtime));
    } else if (mtime.isPresent()) {
      commits.setStatus(context.calls().setMtime(path, commits.inode(), mtime.get()));
    }
    lease.release();
    commits.allocator().recycleUnused();
  }

  /// Closes the file and discards uncommitted writes.
  public synchronized void abort() {
    if (!closed) {
      closed = true;
      discard();
    }
  }

  private void abandonChunks() {
    backlog = Optional.empty();
    commits.abandon();
    chunks.abandon();
    commits.allocator().clear();
  }

  private void discard() {
    commits.allocator().recycleUnused();
    abandonChunks();
    if (commits.status().isEmpty()) {
      context.allocationReleaser().addKey(path.namespace(), handle);
    }
    if (!keepOnFailure) {
      // Remove before releasing the lease, so that the server can tell whether other clients have
      // the file open.
      commits.removeIfNew(Optional.ofNullable(failure).map(this::toException));
    }
    lease.release();
  }

  /// @throws IllegalStateException if the file has not been created yet
  public synchronized FileStatus status() {
    return commits
        .status()
        .orElseThrow(() ->
            new IllegalStateException(path + " does not exist until the first sync or close"));
  }

  public synchronized long position() {
    return backlog.isPresent() ? backlog.get().end() : position;
  }

  WriteLease lease() {
    return lease;
  }

  synchronized void checkOpen() throws SkerryException {
    checkNotFailed();
    if (closed) {
      throw path.failure(ErrorCode.INVALID_ARGUMENT, "the file is closed");
    }
  }

  private void checkNotFailed() throws SkerryException {
    if (failure != null) {
      throw Failures.copyOf(toException(failure));
    }
  }

  private SkerryException toException(Throwable cause) {
    return cause instanceof SkerryException e ? e : Failures.internal(path, cause);
  }

  interface Step {
    void run() throws SkerryException, InterruptedException;
  }

  /// Runs a step and makes any failure sticky, including `OutOfMemoryError`, because a later commit
  /// would be missing data.
  synchronized void runOrFail(Step step) throws SkerryException {
    try {
      runResumably(step);
    } catch (SkerryException e) {
      fail(e);
      throw e;
    }
  }

  /// Data written under a lock is not kept, because the lock may be released before the next
  /// commit.
  private boolean canResumeAfter(SkerryException e) {
    return OUTAGES.contains(e.errorCode())
        && commits.isResumable()
        && lock.isEmpty()
        && !Thread.currentThread().isInterrupted();
  }

  synchronized boolean hasFailed() {
    return failure != null;
  }

  /// Like [#runOrFail], but keeps all data if the cluster is unavailable.
  private void runResumably(Step step) throws SkerryException {
    try {
      step.run();
    } catch (InterruptedException e) {
      SkerryException stopped = Failures.interrupted(path, e);
      fail(stopped);
      throw stopped;
    } catch (SkerryException e) {
      if (!canResumeAfter(e)) {
        fail(e);
      }
      throw e;
    } catch (RuntimeException | Error e) {
      fail(e);
      throw e;
    }
  }

  private void fail(Throwable cause) {
    failure = cause;
    abandonChunks(); // free memory now; the caller may not close for a long time
  }

  RemotePath inodePath() {
    return lease.inodePath();
  }
}
