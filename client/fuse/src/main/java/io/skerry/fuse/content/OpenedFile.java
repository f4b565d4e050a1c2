package io.skerry.fuse.content;

import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.GivenAttributes;
import io.skerry.client.SkerryException;
import io.skerry.fuse.content.DirtyBytes.Stretch;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseFailure;
import io.skerry.fuse.tree.Node;
import io.skerry.proto.types.ErrorCode;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One file that is open in the mount, whoever has it open: all see at once what one writes. What
/// is written waits here, is handed on to the library when it is much, and committed by {@link
/// #commit}. Reads go to the version that was opened last, with what waits laid over it. An error
/// of writing sticks until the file is opened for writing again.
public final class OpenedFile {
  private final OpenedFiles all;
  private final Node node;
  private final DirtyBytes waiting;

  /// Guarded by the map of open files.
  int holders;

  private final FileHold hold;
  private boolean gone;

  private final Writers writers;
  private Optional<ReadAhead> version = Optional.empty();

  /// Of the last version that is known.
  private long committedSize;

  /// Whether what waits goes to the end of the file, wherever that is then.
  private boolean appending;

  /// End of what was handed on and is not yet committed; 0 for nothing.
  private long handedOnEnd;

  private Instant lastWrite = Instant.EPOCH;
  private final WriteFailures failures = new WriteFailures();

  OpenedFile(OpenedFiles all, Node node) {
    this.all = all;
    this.node = node;
    this.waiting = new DirtyBytes(all.dirtyBytes);
    this.hold = new FileHold(all.nodes, all.early, node);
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

  /// Opens what was committed last, unless something waits for the end of the one before.
  synchronized void openToRead(FileSystem as, String path) throws SkerryException, FuseFailure {
    SharedReader opened = hold.open(as, path);
    if (!appends()) {
      show(opened);
    }
  }

  /// After it was opened: whether the kernel may keep its pages; if not it drops them.
  public synchronized boolean keepsPages() {
    long version = clean() ? hold.last().version() : 0;
    boolean same = version != 0 && node.pagesVersion() == version;
    node.pagesAre(version);
    return same;
  }

  synchronized void openToWrite(FileSystem as, String path) throws SkerryException, FuseFailure {
    FileEditor opened = hold.edit(as, path);
    if (clean()) {
      made(as, opened);
    } else {
      opened.close();
    }
  }

  synchronized void made(FileSystem as, FileEditor opened) {
    failures.openedAgain();
    writers.use(opened);
    hold.uses(as, opened);
    forgetVersion(opened.status().size());
  }

  private boolean clean() {
    return waiting.isEmpty() && handedOnEnd == 0;
  }

  /// What waits has its place from the size that is known, and can be laid over no other version.
  private boolean appends() {
    return appending && !clean();
  }

  private void show(SharedReader opened) {
    forgetVersion(hold.last().size());
    version = Optional.of(new ReadAhead(opened, all.streams, all.early));
  }

  private void forgetVersion(long size) {
    version.ifPresent(ReadAhead::close);
    version = Optional.empty();
    committedSize = size;
  }

  /// The size with everything that was written here; before it is open, the one that others tell.
  public synchronized long size(long told) {
    long committed = hold.known().isPresent() ? committedSize : told;
    return Math.max(committed, Math.max(handedOnEnd, waiting.end()));
  }

  /// The same without holes, and never too little: `tar` does not read a file without blocks.
  public synchronized long storedBytes(FileStatus told) {
    boolean known = clean() && node.mappers() == 0;
    return known ? hold.known().orElse(told).storedBytes() : size(told.size());
  }

  /// Whether it is open for writing.
  public synchronized boolean written() {
    return !writers.isEmpty() || !clean();
  }

  /// When something was written that is not yet committed.
  public synchronized Optional<Instant> changed() {
    return clean() ? Optional.empty() : Optional.of(lastWrite);
  }

  /// Takes note of what the service says: whoever reads next sees what others have committed.
  public synchronized void noticed(FileStatus status) {
    if (hold.outdates(status)) {
      return; // it was asked for before a commit that has ended since
    }
    hold.seen(status);
    if (appends()) {
      return;
    }
    boolean same =
        version.isPresent()
            ? version.get().reader().status().version() == status.version()
            : committedSize == status.size();
    if (!same) {
      forgetVersion(status.size());
    }
  }

  /// Looks at what others have committed, as who has just got a lock must.
  ///
  /// @return whether what the kernel keeps of the content may be old
  public synchronized boolean look() throws SkerryException {
    if (appends()) {
      commit();
    }
    FileAccess access = hold.access(/* toWrite= */ false).orElseThrow();
    FileStatus now = access.files().stat(access.path());
    noticed(now);
    boolean old = now.version() != node.pagesVersion();
    node.pagesAre(now.version());
    return old;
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
  public int read(long position, MemorySegment target) throws SkerryException, FuseFailure {
    try {
      return readOnce(position, target);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.VERSION_CONFLICT) {
        throw e;
      }
      // The version that was open can no longer be had: a handle goes on with the present one.
      synchronized (this) {
        forgetVersion(committedSize);
      }
      return readOnce(position, target);
    }
  }

  private int readOnce(long position, MemorySegment target) throws SkerryException, FuseFailure {
    Optional<ReadAhead> source;
    List<Stretch> over;
    int wanted;
    synchronized (this) {
      if (handedOnEnd > 0) {
        commit();
      }
      source = version().map(ReadAhead::forOneRead);
      over = waiting.between(position, position + target.byteSize());
      wanted = (int) Math.min(target.byteSize(), Math.max(0, size(0) - position));
    }
    int got = source.isEmpty() ? 0 : source.get().read(position, target.asSlice(0, wanted));
    target.asSlice(got, wanted - got).fill((byte) 0);
    for (Stretch stretch : over) {
      stretch.copyTo(target.asSlice(stretch.position() - position));
    }
    return wanted;
  }

  private Optional<ReadAhead> version() throws SkerryException, FuseFailure {
    if (version.isEmpty() && committedSize > 0) {
      show(hold.openAgain());
      if (hold.last().version() != node.pagesVersion()) {
        node.pagesAre(0); // the kernel will have some of both
      }
    }
    return version;
  }

  /// Takes over the array. Bytes that are appended go to the end, whatever the position.
  public synchronized void write(FileSystem as, long position, byte[] content, boolean append)
      throws SkerryException {
    failures.requireUsable();
    if (append != appending || hold.setsIds()) {
      commit();
      writers.become(as);
      appending = append;
    }
    if (append) {
      node.pagesAre(0); // the kernel keeps nothing of it
    }
    waiting.put(append ? size(0) : position, content);
    lastWrite = Instant.now();
    if (hold.setsIds()) {
      // Whoever looks sees at once that the file is no such program any more.
      commit();
    } else if (waiting.many()) {
      sticking(this::handOn);
    }
  }

  private void sticking(Writers.Step step) throws SkerryException {
    try {
      step.run();
    } catch (SkerryException | RuntimeException | Error e) {
      failures.happened(e);
      waiting.clear();
      handedOnEnd = 0;
      node.pagesAre(0); // the kernel has what was never committed
      writers.drop();
      throw e;
    }
  }

  private void handOn() throws SkerryException {
    handedOnEnd = Math.max(handedOnEnd, waiting.end());
    writers.write(appending, waiting.takeAll());
  }

  /// Makes everything that was written durable and visible to all; answers the file as it is seen
  /// here; empty if it was never opened.
  public synchronized Optional<FileStatus> commit() throws SkerryException {
    failures.requireUsable();
    if (!clean()) {
      sticking(() -> store(GivenAttributes.NONE));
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
  public synchronized Optional<FileStatus> commit(FileSystem as, GivenAttributes given)
      throws SkerryException {
    failures.requireUsable();
    if (clean()) {
      return Optional.empty();
    }
    boolean other = !given.in(hold.last());
    sticking(() -> store(as == hold.writer().files() ? given : GivenAttributes.NONE));
    return Optional.of(hold.last()).filter(status -> other && given.in(status));
  }

  private void store(GivenAttributes given) throws SkerryException {
    handOn();
    FileEditor writer = writers.get(appending);
    writer.sync(given);
    handedOnEnd = 0;
    hold.seen(writer.status());
    long next = node.pagesVersion() + 1;
    node.pagesAre(next > 1 && writer.status().version() == next ? next : 0);
    forgetVersion(writer.status().size());
  }

  /// Commits though nobody has asked for it. What was all here waits on after a passing refusal.
  synchronized void writeBack() throws SkerryException {
    if (!clean()) {
      sticking(this::storeOrKeep);
    }
  }

  private void storeOrKeep() throws SkerryException {
    List<Stretch> kept = handedOnEnd == 0 ? waiting.between(0, waiting.end()) : List.of();
    try {
      store(GivenAttributes.NONE);
    } catch (SkerryException e) {
      if (kept.isEmpty() || !WriteBack.PASSING.contains(e.errorCode())) {
        throw e;
      }
      handedOnEnd = 0;
      writers.failed(appending);
      all.log.accept("what was written is not committed yet: " + e.getMessage());
      kept.forEach(stretch -> waiting.put(stretch.position(), stretch.content()));
    }
  }

  /// Commits, then finds where data begins, or a hole; the end of the file is one.
  ///
  /// @throws FuseFailure ENXIO if there is none from this place on
  public synchronized long seek(long offset, boolean hole) throws SkerryException, FuseFailure {
    commit();
    if (offset < 0 || offset >= committedSize) {
      throw new FuseFailure(Errno.ENXIO);
    }
    return version().orElseThrow().next(offset, hole);
  }

  /// Commits, then cuts the file or extends it by zeros.
  public synchronized FileStatus truncate(FileSystem as, long size) throws SkerryException {
    commit();
    writers.become(as);
    sticking(
        () -> {
          hold.seen(writers.truncate(size));
          forgetVersion(size);
        });
    return hold.last();
  }

  /// Commits, then has the content changed.
  public synchronized void change(FileSystem as, ContentChange change) throws SkerryException {
    commit();
    writers.become(as);
    forgetVersion(committedSize); // it may be made though it fails
    FileAccess access = hold.writer();
    hold.seen(change.make(access.files(), access.path()));
    committedSize = hold.last().size();
  }

  /// Commits the rest and ends.
  synchronized void close() throws SkerryException {
    try {
      if (!failures.sticks()) {
        commit();
      }
    } finally {
      waiting.clear();
      writers.drop();
      forgetVersion(committedSize); // a `stat` may still look at it
      hold.close();
    }
  }
}
