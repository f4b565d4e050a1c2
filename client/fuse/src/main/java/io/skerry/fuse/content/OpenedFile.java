package io.skerry.fuse.content;

import io.skerry.client.CommitAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.DirtyBuffer.Stretch;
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
/// error is sticky until the file is reopened for writing.
public final class OpenedFile {
  private static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_READS = 64;

  private final OpenedFiles all;
  private final Node node;
  private final PageCacheState pages;
  private final UncommittedWrites uncommitted;

  final AtomicInteger holders = new AtomicInteger();

  private final FileLease hold;
  private boolean gone;

  private final Writers writers;
  private Optional<ReadAhead> version = Optional.empty();

  /// Size of the latest known committed version.
  private long committedSize;

  private long calmNanos = System.nanoTime();
  private final WriteFailures failures = new WriteFailures();

  OpenedFile(OpenedFiles all, Node node) {
    this.all = all;
    this.node = node;
    this.pages = node.pages();
    this.uncommitted = new UncommittedWrites(all.dirtyBytes);
    this.hold = new FileLease(all.nodes, all.early, node);
    this.writers = new Writers(hold);
  }

  public Node node() {
    return node;
  }

  /// Returns the access of the latest open in the requested mode, falling back to the other mode.
  /// Empty until the first open completes.
  public Optional<FileAccess> access(boolean toWrite) {
    return hold.access(toWrite);
  }

  /// Returns the access of the latest open by any user, which suffices for reading attributes.
  public Optional<FileAccess> newest() {
    return hold.newest();
  }

  /// Returns this user's inode path for the file, or empty if only other users opened it.
  public Optional<String> byNumber(FileSystem as) {
    return hold.byNumber(as);
  }

  /// Opens the latest committed version.
  synchronized void openToRead(FileSystem as, String path) throws SkerryException, FuseException {
    if (uncommitted.partlyAppended()) {
      commit();
    }
    show(hold.open(as, path));
  }

  synchronized void openToWrite(FileSystem as, String path) throws SkerryException, FuseException {
    FileEditor opened = hold.edit(as, path);
    if (uncommitted.isEmpty()) {
      made(as, opened);
    } else {
      opened.close();
    }
  }

  synchronized void made(FileSystem as, FileEditor opened) {
    failures.openedAgain();
    writers.use(opened);
    hold.uses(as, opened);
    catchUp();
  }

  private void show(SharedReader opened) {
    catchUp();
    version = Optional.of(new ReadAhead(opened, all.streams, all.early));
  }

  /// Switches to the latest known version, which the next read opens.
  private void catchUp() {
    forgetVersion();
    committedSize = hold.last().size();
    pages.show(hold.last().version());
  }

  private void forgetVersion() {
    version.ifPresent(ReadAhead::close);
    version = Optional.empty();
  }

  /// Returns the size including uncommitted writes. Uses `reported` until the first open completes.
  public synchronized long size(long told) {
    return uncommitted.size(hold.known().isPresent() ? committedSize : told);
  }

  /// Returns the size excluding holes. Never underestimates, because `tar` skips reading a file
  /// with zero blocks.
  public synchronized long storedBytes(FileStatus told) {
    boolean known = uncommitted.isEmpty() && node.mappers() == 0;
    return known ? hold.known().orElse(told).storedBytes() : size(told.size());
  }

  /// Returns whether the file has an open editor or uncommitted writes.
  public synchronized boolean written() {
    return !writers.isEmpty() || !uncommitted.isEmpty();
  }

  /// Returns the time of the last uncommitted write, if any.
  public synchronized Optional<Instant> changed() {
    return uncommitted.lastWrite();
  }

  /// Applies a status from the metadata service, so that subsequent reads see other clients'
  /// commits.
  public synchronized void noticed(FileStatus status) {
    Optional<FileStatus> before = hold.known();
    hold.seen(status);
    boolean same = before.isPresent() && before.get().version() == hold.last().version();
    if (!same && !uncommitted.partlyAppended()) {
      catchUp();
    }
    if (!same && before.isPresent()) {
      calmNanos = System.nanoTime() + CONTENDED_NANOS;
    }
  }

  /// Returns whether the file has several handles and was recently appended to or changed remotely.
  public synchronized boolean contended() {
    return holders.get() > 1 && calmNanos - System.nanoTime() > 0;
  }

  /// Returns whether the latest known version is sparse.
  public synchronized boolean hasHoles() {
    return hold.last().storedBytes() < hold.last().size();
  }

  /// Fetches the current status to pick up other clients' commits. Required after acquiring a lock.
  public synchronized void look() throws SkerryException {
    if (uncommitted.partlyAppended()) {
      commit();
    }
    FileAccess access = hold.access(/* toWrite= */ false).orElseThrow();
    noticed(access.files().stat(access.path()));
  }

  /// Records that the metadata service has deleted the inode and retains only its data. Returns the
  /// last known status.
  public synchronized FileStatus last() {
    gone = true;
    return hold.last();
  }

  /// Returns whether the inode was deleted after its last link was removed.
  public synchronized boolean gone() {
    return gone;
  }

  /// Reads until `target` is full or the file ends, and returns the number of bytes read.
  ///
  /// @param sizeListener called under this file's lock with the file size that the read sees
  public int read(long position, MemorySegment target, LongConsumer sized)
      throws SkerryException, FuseException {
    for (int tries = 1; ; tries++) {
      try {
        if (tries == 1) {
          return readOnce(position, target, sized);
        }
        // That version is no longer available. Retry on the latest one, holding the lock so that
        // local commits cannot replace it.
        synchronized (this) {
          show(hold.openAgain(position, (int) target.byteSize()));
          return readOnce(position, target, sized);
        }
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.VERSION_CONFLICT || tries == MAX_READS) {
          throw e;
        }
      }
    }
  }

  private int readOnce(long position, MemorySegment target, LongConsumer sized)
      throws SkerryException, FuseException {
    long to = position + target.byteSize();
    Optional<ReadAhead> source;
    List<Stretch> newer;
    int wanted;
    synchronized (this) {
      if (uncommitted.hide(to, committedSize)) {
        writeBack(); // unlike commit(), keeps the writes after an outage or quota error
      }
      if (uncommitted.hide(to, committedSize)) {
        throw new FuseException(Errno.EIO);
      }
      source = version().map(ReadAhead::forOneRead);
      newer = uncommitted.over(position, to);
      long size = uncommitted.readable(committedSize);
      wanted = (int) (Math.clamp(size, position, to) - position);
      sized.accept(size);
    }
    int got = source.isEmpty() ? 0 : source.get().read(position, target.asSlice(0, wanted));
    target.asSlice(got, wanted - got).fill((byte) 0);
    for (Stretch stretch : newer) {
      stretch.copyTo(target.asSlice(stretch.position() - position));
    }
    return wanted;
  }

  private Optional<ReadAhead> version() throws SkerryException, FuseException {
    if (version.isEmpty() && committedSize > 0) {
      show(hold.openAgain(0, 0));
    }
    return version;
  }

  /// Buffers a write. Appends go to the end of the file regardless of their offset.
  ///
  /// @param thread ID of the writing thread
  public synchronized void write(FileSystem as, Operation.Write write, int thread)
      throws SkerryException {
    failures.requireUsable();
    if (write.append() != uncommitted.appending() || hold.setsIds()) {
      commit();
      writers.become(as);
    }
    byte[] content = write.data().toArray(ValueLayout.JAVA_BYTE);
    boolean many = uncommitted.put(write.offset(), content, write.append());
    if (write.append()) {
      pages.outdate(); // the kernel does not know the final offset
      calmNanos = System.nanoTime() + CONTENDED_NANOS;
    } else if (!write.mapped()) {
      pages.written(new Range(write.offset(), write.offset() + content.length), thread);
    }
    if (hold.setsIds()) {
      // Commit now so that the cleared setuid and setgid bits are visible immediately.
      commit();
    } else if (many) {
      sticking(this::handOn);
    }
  }

  private void sticking(Writers.Step step) throws SkerryException {
    try {
      step.run();
    } catch (SkerryException | RuntimeException | Error e) {
      failures.happened(e);
      uncommitted.clear();
      pages.outdate(); // the page cache contains data that was never committed
      writers.drop();
      catchUp();
      throw e;
    }
  }

  private void handOn() throws SkerryException {
    writers.write(uncommitted.appending(), uncommitted.handOn());
  }

  /// Makes all writes durable and visible to other clients. Returns the last known status, or empty
  /// if the file was never opened.
  public synchronized Optional<FileStatus> commit() throws SkerryException {
    failures.requireUsable();
    if (!uncommitted.isEmpty()) {
      sticking(() -> store(CommitAttributes.NONE));
    }
    return hold.known();
  }

  /// Returns the number of errors that have discarded written data.
  public synchronized int failures() {
    return failures.count();
  }

  /// Commits on behalf of a handle and reports any data loss since the handle was opened.
  ///
  /// @param failuresAtOpen value of {@link #failureCount} when the handle was opened
  /// @throws SkerryException if the commit fails or data was lost since then, even if another
  ///   handle already reported it
  public synchronized void commitFor(int failuresKnown) throws SkerryException {
    commit();
    failures.requireNoneSince(failuresKnown);
  }

  /// Like {@link #commit()}, but also sets attributes in the same operation if the caller owns the
  /// file and was the last to open it for writing.
  ///
  /// @return the new status, or empty if this commit did not set the attributes
  public synchronized Optional<FileStatus> commit(FileSystem as, CommitAttributes given)
      throws SkerryException {
    failures.requireUsable();
    if (uncommitted.isEmpty()) {
      return Optional.empty();
    }
    boolean other = !given.in(hold.last());
    sticking(() -> store(as == hold.writer().files() ? given : CommitAttributes.NONE));
    return Optional.of(hold.last()).filter(status -> other && given.in(status));
  }

  private void store(CommitAttributes given) throws SkerryException {
    handOn();
    FileEditor writer = writers.get(uncommitted.appending());
    writer.sync(given);
    uncommitted.clear();
    pages.committed(writer.status().version());
    hold.seen(writer.status());
    catchUp();
  }

  /// Commits without an application request. After a transient error the writes stay buffered,
  /// provided none had been flushed earlier.
  synchronized void writeBack() throws SkerryException {
    if (!uncommitted.isEmpty()) {
      sticking(this::storeOrKeep);
    }
  }

  private void storeOrKeep() throws SkerryException {
    List<Stretch> kept = uncommitted.copies();
    try {
      store(CommitAttributes.NONE);
    } catch (SkerryException e) {
      if (kept.isEmpty() || !WriteBack.PASSING.contains(e.errorCode())) {
        throw e;
      }
      writers.failed(uncommitted.appending());
      all.log.accept("write-back failed, data remains buffered: " + e.getMessage());
      uncommitted.restore(kept);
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
    return version().orElseThrow().next(offset, hole);
  }

  /// Commits, then truncates or zero-extends the file.
  public synchronized FileStatus truncate(FileSystem as, long size) throws SkerryException {
    commit();
    writers.become(as);
    sticking(() -> hold.seen(writers.truncate(size)));
    catchUp();
    return hold.last();
  }

  /// Commits, then applies a server-side change.
  public synchronized void change(FileSystem as, ContentChange change) throws SkerryException {
    commit();
    writers.become(as);
    forgetVersion(); // the change may take effect even if the call fails
    FileAccess access = hold.writer();
    hold.seen(change.make(access.files(), access.path()));
    catchUp();
  }

  /// Commits remaining writes and releases all resources.
  synchronized void close() throws SkerryException {
    try {
      if (!failures.sticks()) {
        commit();
      }
    } finally {
      uncommitted.clear();
      writers.drop();
      forgetVersion();
      hold.close();
    }
  }
}
