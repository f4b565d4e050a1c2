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

/// One file that is open in the mount, whoever has it open: all see at once what one writes. What
/// is written waits here, is handed on to the library when it is much, and committed by {@link
/// #commit}. Reads go to the version that was opened last, with what waits laid over it. An error
/// of writing sticks until the file is opened for writing again.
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

  /// Of the last version that is known.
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

  /// The file as who opened it last to write, or to read, may use it; as who did the other if
  /// nobody did. Empty while the first open is under way.
  public Optional<FileAccess> access(boolean toWrite) {
    return hold.access(toWrite);
  }

  /// The last way there, whoever opened it: enough to look at its attributes.
  public Optional<FileAccess> newest() {
    return hold.newest();
  }

  /// A path that leads there for these files while it is open; empty if only others opened it.
  public Optional<String> byNumber(FileSystem as) {
    return hold.byNumber(as);
  }

  /// Opens what was committed last.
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

  /// Goes on with the file as it was seen last; the next read opens it.
  private void catchUp() {
    forgetVersion();
    committedSize = hold.last().size();
    pages.show(hold.last().version());
  }

  private void forgetVersion() {
    version.ifPresent(ReadAhead::close);
    version = Optional.empty();
  }

  /// The size with everything that was written here; before it is open, the one that others tell.
  public synchronized long size(long told) {
    return uncommitted.size(hold.known().isPresent() ? committedSize : told);
  }

  /// The same without holes, and never too little: `tar` does not read a file without blocks.
  public synchronized long storedBytes(FileStatus told) {
    boolean known = uncommitted.isEmpty() && node.mappers() == 0;
    return known ? hold.known().orElse(told).storedBytes() : size(told.size());
  }

  /// Whether it is open for writing.
  public synchronized boolean written() {
    return !writers.isEmpty() || !uncommitted.isEmpty();
  }

  /// When something was written that is not yet committed.
  public synchronized Optional<Instant> changed() {
    return uncommitted.lastWrite();
  }

  /// Takes note of what the service says: whoever reads next sees what others have committed.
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

  /// Whether it has several handles, and was appended to or changed elsewhere a moment ago.
  public synchronized boolean contended() {
    return holders.get() > 1 && calmNanos - System.nanoTime() > 0;
  }

  /// As it was seen last.
  public synchronized boolean hasHoles() {
    return hold.last().storedBytes() < hold.last().size();
  }

  /// Looks at what others have committed, as who has just got a lock must.
  public synchronized void look() throws SkerryException {
    if (uncommitted.partlyAppended()) {
      commit();
    }
    FileAccess access = hold.access(/* toWrite= */ false).orElseThrow();
    noticed(access.files().stat(access.path()));
  }

  /// The file as it was seen last, for when the service has nothing left of it but contents.
  public synchronized FileStatus last() {
    gone = true;
    return hold.last();
  }

  /// Whether the service has forgotten the file, its last name being gone.
  public synchronized boolean gone() {
    return gone;
  }

  /// Reads all that is there of a stretch as long as the target.
  ///
  /// @param sized is told the size of the content that is read, before anything can change that
  public int read(long position, MemorySegment target, LongConsumer sized)
      throws SkerryException, FuseException {
    for (int tries = 1; ; tries++) {
      try {
        if (tries == 1) {
          return readOnce(position, target, sized);
        }
        // That version can no longer be had: on with the present one, which stays for our part.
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
        writeBack(); // an outage or a full quota is no reason for a reader to lose them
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

  /// Bytes that are appended go to the end, whatever their position.
  ///
  /// @param thread that writes them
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
      pages.outdate(); // the kernel does not know where they go
      calmNanos = System.nanoTime() + CONTENDED_NANOS;
    } else if (!write.mapped()) {
      pages.written(new Range(write.offset(), write.offset() + content.length), thread);
    }
    if (hold.setsIds()) {
      // Whoever looks sees at once that the file is no such program any more.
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
      pages.outdate(); // the kernel has what was never committed
      writers.drop();
      catchUp();
      throw e;
    }
  }

  private void handOn() throws SkerryException {
    writers.write(uncommitted.appending(), uncommitted.handOn());
  }

  /// Makes everything that was written durable and visible to all; answers the file as it is seen
  /// here; empty if it was never opened.
  public synchronized Optional<FileStatus> commit() throws SkerryException {
    failures.requireUsable();
    if (!uncommitted.isEmpty()) {
      sticking(() -> store(CommitAttributes.NONE));
    }
    return hold.known();
  }

  /// How often something that was written has been lost.
  public synchronized int failures() {
    return failures.count();
  }

  /// Makes everything that was written durable for one who has had the file open for a while.
  ///
  /// @param failuresKnown how many there had been when he opened it
  /// @throws SkerryException also if something was lost since then, whoever was told
  public synchronized void commitFor(int failuresKnown) throws SkerryException {
    commit();
    failures.requireNoneSince(failuresKnown);
  }

  /// The same as {@link #commit()}; the file gets these attributes in the same step if the caller
  /// owns it and it was he who opened it for writing last.
  ///
  /// @return the file after it; empty if it has not got them by this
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

  /// Commits though nobody has asked for it. What was all here waits on after a passing refusal.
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
      all.log.accept("what was written is not committed yet: " + e.getMessage());
      uncommitted.restore(kept);
    }
  }

  /// Commits, then finds where data begins, or a hole; the end of the file is one.
  ///
  /// @throws FuseException ENXIO if there is none from this place on
  public synchronized long seek(long offset, boolean hole) throws SkerryException, FuseException {
    commit();
    if (offset < 0 || offset >= committedSize) {
      throw new FuseException(Errno.ENXIO);
    }
    return version().orElseThrow().next(offset, hole);
  }

  /// Commits, then cuts the file or extends it by zeros.
  public synchronized FileStatus truncate(FileSystem as, long size) throws SkerryException {
    commit();
    writers.become(as);
    sticking(() -> hold.seen(writers.truncate(size)));
    catchUp();
    return hold.last();
  }

  /// Commits, then has the content changed.
  public synchronized void change(FileSystem as, ContentChange change) throws SkerryException {
    commit();
    writers.become(as);
    forgetVersion(); // it may be made though it fails
    FileAccess access = hold.writer();
    hold.seen(change.make(access.files(), access.path()));
    catchUp();
  }

  /// Commits the rest and ends.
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
