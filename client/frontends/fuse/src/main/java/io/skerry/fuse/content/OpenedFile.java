package io.skerry.fuse.content;

import io.skerry.client.CommitAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.DirtyBuffer.DirtyRange;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.StalePages.Range;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.PageCacheState;
import io.skerry.proto.types.ErrorCode;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/// State shared by all handles of one open file, so a write through any handle is immediately
/// visible to the others. Thread-safe.
///
/// Writes are buffered, flushed to the client library when the buffer fills, and made durable by
/// {@link #commit}. Reads overlay the buffered writes on the most recently opened version. A write
/// error is sticky until the file is reopened for writing, except for an outage, which discards
/// nothing.
public final class OpenedFile {
  private static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_READ_ATTEMPTS = 64;

  private final OpenedFiles openFiles;
  private final Node node;
  private final PageCacheState pages;
  private final UncommittedWrites uncommitted;

  final AtomicInteger handleCount = new AtomicInteger();

  private final FileLease lease;
  private boolean deleted;

  private final Writers writers;
  private Optional<ReadAhead> reader = Optional.empty();

  /// Size of the latest known committed version.
  private long committedSize;

  private long contendedUntilNanos = System.nanoTime();
  private final WriteFailures failures = new WriteFailures();

  OpenedFile(OpenedFiles openFiles, Node node) {
    this.openFiles = openFiles;
    this.node = node;
    this.pages = node.pages();
    this.uncommitted = new UncommittedWrites(openFiles.dirtyBytes);
    this.lease = new FileLease(openFiles.nodes, openFiles.prefetched, node);
    this.writers = new Writers(lease);
  }

  public Node node() {
    return node;
  }

  /// Returns the access of the latest open in the requested mode, falling back to the other mode.
  /// Empty until the first open completes.
  public Optional<FileAccess> access(boolean toWrite) {
    return lease.access(toWrite);
  }

  /// Returns the access of the latest open by any user, which suffices for reading attributes.
  public Optional<FileAccess> latestAccess() {
    return lease.latestAccess();
  }

  /// Returns this user's inode path for the file, or empty if only other users opened it.
  public Optional<String> inodePath(FileSystem userFiles) {
    return lease.inodePath(userFiles);
  }

  /// Opens the latest committed version.
  synchronized void openToRead(FileSystem userFiles, String path)
      throws SkerryException, FuseException {
    if (uncommitted.isPartlyAppended()) {
      commit();
    }
    installReader(lease.open(userFiles, path));
  }

  synchronized void openToWrite(FileSystem userFiles, String path)
      throws SkerryException, FuseException {
    FileEditor opened = lease.edit(userFiles, path);
    if (uncommitted.isEmpty()) {
      installEditor(userFiles, opened);
    } else {
      opened.close();
    }
  }

  synchronized void installEditor(FileSystem userFiles, FileEditor opened) {
    failures.clearStickyError();
    writers.replaceWith(opened);
    lease.registerEditor(userFiles, opened);
    advanceToLatestVersion();
  }

  private void installReader(SharedReader opened) {
    advanceToLatestVersion();
    reader = Optional.of(new ReadAhead(opened, openFiles.streams, openFiles.prefetched));
  }

  /// Switches to the latest known version, which the next read opens.
  private void advanceToLatestVersion() {
    closeReader();
    committedSize = lease.lastStatus().size();
    pages.switchVersion(lease.lastStatus().version());
  }

  private void closeReader() {
    reader.ifPresent(ReadAhead::close);
    reader = Optional.empty();
  }

  /// Returns the size including uncommitted writes. Uses `reported` until the first open completes.
  public synchronized long size(long reported) {
    return uncommitted.size(lease.statusIfOpened().isPresent() ? committedSize : reported);
  }

  /// Returns the size excluding holes. Never underestimates, because `tar` skips reading a file
  /// with zero blocks.
  public synchronized long storedBytes(FileStatus reported) {
    boolean exact = uncommitted.isEmpty() && node.mappableHandles() == 0;
    return exact ? lease.statusIfOpened().orElse(reported).storedBytes() : size(reported.size());
  }

  /// Returns whether the file has an open editor or uncommitted writes.
  public synchronized boolean isOpenForWrite() {
    return !writers.isEmpty() || !uncommitted.isEmpty();
  }

  /// Returns the time of the last uncommitted write, if any.
  public synchronized Optional<Instant> lastUncommittedWrite() {
    return uncommitted.lastWrite();
  }

  /// Corrects the time of a write that was buffered elsewhere first.
  public synchronized void setLastUncommittedWrite(Instant time) {
    uncommitted.setLastWrite(time);
  }

  /// Applies a status from the metadata service, so that subsequent reads see other clients'
  /// commits.
  public synchronized void updateStatus(FileStatus status) {
    Optional<FileStatus> before = lease.statusIfOpened();
    lease.updateStatus(status);
    boolean sameVersion =
        before.isPresent() && before.get().version() == lease.lastStatus().version();
    if (!sameVersion && !uncommitted.isPartlyAppended()) {
      advanceToLatestVersion();
    }
    if (!sameVersion && before.isPresent()) {
      contendedUntilNanos = System.nanoTime() + CONTENDED_NANOS;
    }
  }

  /// Returns whether the file has several handles and was recently appended to or changed remotely.
  public synchronized boolean isContended() {
    return handleCount.get() > 1 && contendedUntilNanos - System.nanoTime() > 0;
  }

  /// Returns whether the latest known version is sparse.
  public synchronized boolean hasHoles() {
    return lease.lastStatus().storedBytes() < lease.lastStatus().size();
  }

  /// Fetches the current status to pick up other clients' commits. Required after acquiring a lock.
  public synchronized void refresh() throws SkerryException {
    if (uncommitted.isPartlyAppended()) {
      commit();
    }
    FileAccess access = lease.access(/* toWrite= */ false).orElseThrow();
    updateStatus(access.files().stat(access.path()));
  }

  /// Records that the metadata service has deleted the inode and retains only its data. Returns the
  /// last known status.
  public synchronized FileStatus markDeleted() {
    deleted = true;
    return lease.lastStatus();
  }

  /// Returns whether the inode was deleted after its last link was removed.
  public synchronized boolean isDeleted() {
    return deleted;
  }

  /// Reads until `target` is full or the file ends, and returns the number of bytes read.
  ///
  /// @param sizeListener called under this file's lock with the file size that the read sees
  public int read(long position, MemorySegment target, LongConsumer sizeListener)
      throws SkerryException, FuseException {
    for (int attempt = 1; ; attempt++) {
      try {
        if (attempt == 1) {
          return readOnce(position, target, sizeListener);
        }
        // That version is no longer available. Retry on the latest one, holding the lock so that
        // local commits cannot replace it.
        synchronized (this) {
          installReader(lease.reopenReader(position, (int) target.byteSize()));
          return readOnce(position, target, sizeListener);
        }
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.VERSION_CONFLICT || attempt == MAX_READ_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private int readOnce(long position, MemorySegment target, LongConsumer sizeListener)
      throws SkerryException, FuseException {
    long to = position + target.byteSize();
    Optional<ReadAhead> source;
    List<DirtyRange> dirty;
    int length;
    synchronized (this) {
      if (uncommitted.blocksRead(to, committedSize)) {
        writeBack(); // unlike commit(), keeps the writes after a quota error
      }
      if (uncommitted.blocksRead(to, committedSize)) {
        throw new FuseException(Errno.EIO);
      }
      source = currentReader().map(ReadAhead::retainForRead);
      dirty = uncommitted.overlay(position, to);
      long size = uncommitted.readableSize(committedSize);
      length = (int) (Math.clamp(size, position, to) - position);
      sizeListener.accept(size);
    }
    int bytesRead = source.isEmpty() ? 0 : source.get().read(position, target.asSlice(0, length));
    target.asSlice(bytesRead, length - bytesRead).fill((byte) 0);
    for (DirtyRange range : dirty) {
      range.copyTo(target.asSlice(range.position() - position));
    }
    return length;
  }

  private Optional<ReadAhead> currentReader() throws SkerryException, FuseException {
    if (reader.isEmpty() && committedSize > 0) {
      installReader(lease.reopenReader(0, 0));
    }
    return reader;
  }

  /// Buffers a write. Appends go to the end of the file regardless of their offset.
  ///
  /// @param thread ID of the writing thread
  public synchronized void write(FileSystem userFiles, Operation.Write write, int thread)
      throws SkerryException {
    failures.requireUsable();
    if (write.append() != uncommitted.isAppending() || lease.hasSetIdBits()) {
      commit();
      writers.switchUserIfSetId(userFiles);
    }
    if (uncommitted.isFlushIncomplete()) {
      runOrDiscardWrites(this::flush); // bounds the buffer during an outage
    }
    byte[] content = write.data().toArray(ValueLayout.JAVA_BYTE);
    boolean shouldFlush = uncommitted.put(write.offset(), content, write.append());
    if (write.append()) {
      pages.markStale(); // the kernel does not know the final offset
      contendedUntilNanos = System.nanoTime() + CONTENDED_NANOS;
    } else if (!write.mapped()) {
      pages.recordWrite(new Range(write.offset(), write.offset() + content.length), thread);
    }
    if (lease.hasSetIdBits()) {
      // Commit now so that the cleared setuid and setgid bits are visible immediately.
      commit();
    } else if (shouldFlush) {
      runOrDefer(this::flush);
    }
  }

  /// Runs a step that no application has asked for, so an outage only postpones it.
  private void runOrDefer(Writers.Step step) throws SkerryException {
    try {
      runOrDiscardWrites(step);
    } catch (SkerryException e) {
      if (failures.hasStickyError()) {
        throw e;
      }
      openFiles.log.accept("write-back failed, data remains buffered: " + e.getMessage());
    }
  }

  private void runOrDiscardWrites(Writers.Step step) throws SkerryException {
    try {
      step.run();
    } catch (SkerryException | RuntimeException | Error e) {
      if (!(e instanceof SkerryException failure && writers.survived(failure))) {
        discardWrites(e);
      }
      throw e;
    }
  }

  private void discardWrites(Throwable cause) {
    failures.recordFailure(cause);
    uncommitted.clear();
    pages.markStale(); // the page cache contains data that was never committed
    writers.abortAll();
    advanceToLatestVersion();
  }

  private void flush() throws SkerryException {
    uncommitted.flushTo(writers);
  }

  /// Like {@link #commit()}, but discards the writes even in an outage, because they must not be
  /// committed later.
  public synchronized void commitOrDiscard() throws SkerryException {
    try {
      commit();
    } catch (SkerryException e) {
      if (!uncommitted.isEmpty()) {
        discardWrites(e);
      }
      throw e;
    }
  }

  /// Commits, and returns false if an outage has left the writes uncommitted.
  synchronized boolean tryCommit() throws SkerryException {
    if (!uncommitted.isEmpty()) {
      runOrDefer(() -> flushAndSync(CommitAttributes.NONE));
    }
    return uncommitted.isEmpty();
  }

  /// Makes all writes durable and visible to other clients. Returns the last known status, or empty
  /// if the file was never opened.
  public synchronized Optional<FileStatus> commit() throws SkerryException {
    failures.requireUsable();
    if (!uncommitted.isEmpty()) {
      runOrDiscardWrites(() -> flushAndSync(CommitAttributes.NONE));
    }
    return lease.statusIfOpened();
  }

  /// Returns the number of errors that have discarded written data.
  public synchronized int failureCount() {
    return failures.count();
  }

  /// Commits on behalf of a handle and reports any data loss since the handle was opened.
  ///
  /// @param failuresAtOpen value of {@link #failureCount} when the handle was opened
  /// @throws SkerryException if the commit fails or data was lost since then, even if another
  ///   handle already reported it
  public synchronized void commitAndCheckErrors(int failuresAtOpen) throws SkerryException {
    commit();
    failures.requireNoneSince(failuresAtOpen);
  }

  /// Like {@link #commit()}, but also sets attributes in the same operation if the caller owns the
  /// file and was the last to open it for writing.
  ///
  /// @return the new status, or empty if this commit did not set the attributes
  public synchronized Optional<FileStatus> commit(FileSystem userFiles, CommitAttributes attributes)
      throws SkerryException {
    failures.requireUsable();
    if (uncommitted.isEmpty()) {
      return Optional.empty();
    }
    boolean attributesDiffer = !attributes.matches(lease.lastStatus());
    runOrDiscardWrites(() ->
        flushAndSync(
            userFiles.equals(lease.writer().files()) ? attributes : CommitAttributes.NONE));
    return Optional.of(lease.lastStatus())
        .filter(status -> attributesDiffer && attributes.matches(status));
  }

  private void flushAndSync(CommitAttributes attributes) throws SkerryException {
    flush();
    FileEditor writer = writers.get(uncommitted.isAppending());
    writer.sync(attributes);
    uncommitted.clear();
    pages.recordCommit(writer.status().version());
    lease.updateStatus(writer.status());
    advanceToLatestVersion();
  }

  /// Commits without an application request. After a transient error the writes stay buffered,
  /// provided none had been flushed earlier.
  synchronized void writeBack() throws SkerryException {
    if (!uncommitted.isEmpty()) {
      runOrDefer(this::syncOrRequeue);
    }
  }

  private void syncOrRequeue() throws SkerryException {
    List<DirtyRange> snapshot = uncommitted.snapshot();
    try {
      flushAndSync(CommitAttributes.NONE);
    } catch (SkerryException e) {
      if (writers.survived(e)
          || snapshot.isEmpty()
          || !PeriodicCommitter.TRANSIENT_ERRORS.contains(e.errorCode())) {
        throw e;
      }
      writers.retire(uncommitted.isAppending());
      openFiles.log.accept("write-back failed, data remains buffered: " + e.getMessage());
      uncommitted.restore(snapshot);
    }
  }

  /// Commits, then implements `SEEK_DATA` or `SEEK_HOLE`. The end of the file counts as a hole.
  ///
  /// @throws FuseException ENXIO if there is no match at or after `offset`
  public synchronized long seek(long offset, boolean hole) throws SkerryException, FuseException {
    commit();
    if (offset < 0 || offset >= committedSize) {
      throw new FuseException(Errno.ENXIO);
    }
    return currentReader().orElseThrow().seek(offset, hole);
  }

  /// Commits, then truncates or zero-extends the file.
  public synchronized FileStatus truncate(FileSystem userFiles, long size) throws SkerryException {
    commit();
    writers.switchUserIfSetId(userFiles);
    runOrDiscardWrites(() -> lease.updateStatus(writers.truncate(size)));
    advanceToLatestVersion();
    return lease.lastStatus();
  }

  /// Commits, then applies a server-side change.
  public synchronized void change(FileSystem userFiles, ContentChange change)
      throws SkerryException {
    commit();
    writers.switchUserIfSetId(userFiles);
    closeReader(); // the change may take effect even if the call fails
    FileAccess access = lease.writer();
    lease.updateStatus(change.apply(access.files(), access.path()));
    advanceToLatestVersion();
  }

  /// Commits remaining writes and releases all resources.
  synchronized void close() throws SkerryException {
    try {
      if (!failures.hasStickyError()) {
        commitOrDiscard();
      }
    } finally {
      uncommitted.clear();
      writers.closeAll();
      closeReader();
      lease.close();
    }
  }
}
