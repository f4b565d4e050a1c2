package io.skerry.fuse.ops;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.content.OpenedFiles;
import io.skerry.fuse.content.ReadPermission;
import io.skerry.fuse.prefetch.Prefetcher;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.OpenFlags;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.StalePages.Range;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.PageCacheState;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// Handles requests on open files. Both `close` and `fsync` commit pending writes and report any
/// error.
final class ContentOperations {
  private static final int MAX_READ_BYTES = 1 << 20;
  private static final int READ = 4;
  private static final int EXECUTE = 1;

  /// Time allowed for a thread to pick up a RELEASE. One already in progress is awaited through the
  /// file's monitor.
  private static final Duration RELEASE_TIMEOUT = Duration.ofMillis(100);

  private final OpenedFiles opened;
  private final Prefetcher ahead;
  private final EstaleRetryPins tries;
  private final LockOperations locks = new LockOperations();
  private final ClosingHandles closing = new ClosingHandles(RELEASE_TIMEOUT);
  private final Map<Long, Handle> handles = new ConcurrentHashMap<>();

  /// Callbacks, by handle, to run once the kernel has invalidated the file's pages. It does so
  /// before `open` returns, so the first request on the handle proves completion.
  private final Map<Long, Runnable> dropping = new ConcurrentHashMap<>();

  private final AtomicLong lastHandle = new AtomicLong();
  private volatile boolean mapsDirectHandles;

  ContentOperations(OpenedFiles opened, Prefetcher ahead, EstaleRetryPins tries) {
    this.opened = opened;
    this.ahead = ahead;
    this.tries = tries;
  }

  void begin(boolean mapsDirect) {
    mapsDirectHandles = mapsDirect;
  }

  /// A FUSE file handle, corresponding to one open file description.
  ///
  /// @param direct whether I/O through this handle bypasses the page cache
  /// @param failuresAtOpen the file's write error count when the handle was opened
  /// @param lockOwners owners that locked through this handle and have not closed it. Locks owned
  ///   by the open file description (flock, F_OFD_SETLK) remain until the handle is released
  private record Handle(
      OpenedFile file,
      FileSystem opener,
      Optional<ReadPermission> reads,
      boolean writes,
      boolean direct,
      int failures,
      Set<Locker> lockers) {
    static Handle of(OpenedFile file, FileSystem as, boolean reads, boolean writes, int flags) {
      // Appends bypass the page cache: their offset depends on other clients' appends.
      boolean direct = writes && (flags & OpenFlags.APPEND) != 0;
      Optional<ReadPermission> right =
          reads ? Optional.of(new ReadPermission(file, as)) : Optional.empty();
      return new Handle(
          file, as, right, writes, direct, file.failures(), ConcurrentHashMap.newKeySet());
    }

    /// Returns 1 if this handle permits a writable mapping, otherwise 0.
    int mappers() {
      return reads.isPresent() && writes ? 1 : 0;
    }

    void requireReads() throws SkerryException, FuseException {
      reads.orElseThrow(() -> new FuseException(Errno.EBADF)).require();
    }

    /// Commits, and reports any writes lost since this handle was opened.
    void commit() throws SkerryException {
      file.commitFor(failures);
    }
  }

  private record Locker(LockSpec.Kind kind, long owner) {}

  private Handle handle(long number) throws FuseException {
    Handle handle = handles.get(number);
    if (handle == null) {
      throw new FuseException(Errno.EBADF);
    }
    Optional.ofNullable(dropping.remove(number)).ifPresent(Runnable::run);
    return handle;
  }

  /// Returns whether the handle exists and is open for writing.
  boolean writes(OptionalLong number) {
    Handle handle = number.isPresent() ? handles.get(number.getAsLong()) : null;
    return handle != null && handle.writes();
  }

  void open(RequestContext surface, Node node, Operation.Open open, int thread, Reply reply)
      throws SkerryException, FuseException {
    if (node.type() != FileType.REGULAR) {
      throw new FuseException(node.type() == FileType.DIRECTORY ? Errno.EISDIR : Errno.ENXIO);
    }
    boolean reads = (open.flags() & OpenFlags.ACCESS) != OpenFlags.WRITE_ONLY;
    boolean writes = (open.flags() & OpenFlags.ACCESS) != OpenFlags.READ_ONLY;
    if ((open.flags() & OpenFlags.EXECUTE) != 0) {
      // The kernel checks only that some execute bit is set.
      var _ = surface.files().access(surface.path(node), EXECUTE);
    }
    if (!writes) {
      ahead.opens(surface.files(), node);
    }
    String path =
        tries.holds(thread, node) ? surface.path(node) : opened.path(surface.files(), node);
    OpenedFile file = opened.open(surface.files(), node, path, reads, writes);
    Handle handle = Handle.of(file, surface.files(), reads, writes, open.flags());
    answer(handle, thread, reply);
    if (handle.mappers() > 0 && file.hasHoles()) {
      // the cached block count may show holes that a mapping fills
      reply.outdateAttributes(node.id()); 
    }
  }

  private void answer(Handle handle, int thread, Reply reply) {
    long number = lastHandle.incrementAndGet();
    handles.put(number, handle);
    handle.file().node().addMappers(handle.mappers());
    // Under contention the kernel may miss a size increase and report end of file too early.
    boolean direct =
        handle.direct() || (mapsDirectHandles && !handle.writes() && handle.file().contended());
    Optional<Runnable> drop =
        direct ? Optional.empty() : handle.file().node().pages().dropAtOpen(thread);
    drop.ifPresent(done -> dropping.put(number, done));
    int kept = drop.isEmpty() ? OpenFlags.KEEP_PAGES : 0;
    reply.opened(number, direct ? kept | OpenFlags.DIRECT : kept);
  }

  void create(RequestContext surface, Node parent, Operation.Create create, int thread, Reply reply)
      throws SkerryException, FuseException {
    String path = surface.nodes().path(parent, create.name());
    CreateOptions options =
        CreateOptions.defaults()
            .withMode(create.mode() & Modes.PERMISSIONS)
            .withUmask(NameOperations.umask(create.umask()));
    boolean reads = (create.flags() & OpenFlags.ACCESS) != OpenFlags.WRITE_ONLY;
    FileEditor editor;
    try {
      editor = surface.files().edit(path, options);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS
          || (create.flags() & OpenFlags.EXCLUSIVE) != 0) {
        throw e;
      }
      editor = appeared(surface.files(), path, options, reads);
    }
    FileStatus status = editor.status();
    Node node = surface.nodes().lookedUp(parent, create.name(), status);
    OpenedFile file = opened.created(surface.files(), node, editor);
    if ((create.flags() & OpenFlags.TRUNCATE) != 0 && status.size() > 0) {
      // Another client created the file after the kernel's lookup.
      file.truncate(surface.files(), 0);
    }
    reply.entry(node.id(), surface.attributes(node, status));
    answer(Handle.of(file, surface.files(), reads, true, create.flags()), thread, reply);
  }

  /// Opens a file that was created after the kernel's lookup. For a symbolic link, returns ESTALE
  /// so that the kernel repeats the lookup and resolves the link itself.
  private static FileEditor appeared(
      FileSystem files, String path, CreateOptions options, boolean reads)
      throws SkerryException, FuseException {
    FileEditor editor;
    try {
      editor = files.edit(path, options.updating().withoutFollowing());
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.SYMBOLIC_LINK_LOOP) {
        throw new FuseException(Errno.ESTALE);
      }
      throw e;
    }
    try {
      if (reads) {
        var _ = files.access(editor.byNumber(), READ);
      }
      return editor;
    } catch (SkerryException e) {
      editor.abort();
      throw e;
    }
  }

  void read(Operation.Read read, int thread, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(read.handle());
    MemorySegment target = reply.unfilled(Math.min(read.size(), MAX_READ_BYTES));
    if (read.direct()) {
      reply.filled(read(handle, read.offset(), target, _ -> {}));
      return;
    }
    Range range = new Range(read.offset(), read.offset() + target.byteSize());
    try (PageCacheState.Fill fill = handle.file().node().pages().fill(range, thread)) {
      reply.filled(read(handle, read.offset(), target, fill::answered));
    }
  }

  private int read(Handle handle, long position, MemorySegment target, LongConsumer sized)
      throws SkerryException, FuseException {
    handle.requireReads();
    locks.require(handle.file());
    return handle.file().read(position, target, sized);
  }

  void write(Operation.Write write, int thread, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(write.handle());
    if (!handle.writes()) {
      throw new FuseException(Errno.EBADF);
    }
    locks.require(handle.file());
    handle.file().write(handle.opener(), write, thread);
    // The kernel guarantees a following FSYNC only for writes that went through the page cache.
    if (write.sync() && (handle.direct() || write.uncached())) {
      handle.commit();
    }
    Node node = handle.file().node();
    if (write.append() && handle.direct() && node.pages().endIsOld()) {
      reply.dropFirst(node.id(), node.pages()::dropEnd);
    }
    reply.int32((int) write.data().byteSize()).int32(0);
  }

  FileStatus truncate(long number, long size) throws SkerryException, FuseException {
    Handle handle = handle(number);
    return handle.file().truncate(handle.opener(), size);
  }

  /// Reports the whole file as data if another handle may have filled holes through a mapping (ADR
  /// 0136).
  void seek(Operation.Seek seek, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(seek.handle());
    OpenedFile file = handle.file();
    if (file.node().mappers() == handle.mappers()) {
      reply.int64(file.seek(seek.offset(), seek.hole()));
      return;
    }
    long size = file.size(0);
    if (seek.offset() < 0 || seek.offset() >= size) {
      throw new FuseException(Errno.ENXIO);
    }
    reply.int64(seek.hole() ? size : seek.offset());
  }

  void copyRange(Operation.CopyRange copy, Reply reply) throws SkerryException, FuseException {
    Handle source = handle(copy.handle());
    Handle target = handle(copy.targetHandle());
    source.requireReads();
    if (!target.writes()) {
      throw new FuseException(Errno.EBADF);
    }
    locks.require(source.file());
    locks.require(target.file());
    reply.copied(RangeCopy.share(source.file(), target.file(), target.opener(), copy));
  }

  void flush(Operation.Flush flush) throws SkerryException, FuseException {
    Handle handle = handle(flush.handle());
    try {
      if (handle.writes()) {
        handle.commit();
      }
    } finally {
      handle.lockers().remove(new Locker(LockSpec.Kind.RANGE, flush.owner()));
      locks.release(handle.file(), LockSpec.Kind.RANGE, flush.owner());
      if (!handle.lockers().isEmpty()) {
        closing.closed(flush.handle(), handle.file().node().id());
      }
    }
  }

  void getLock(Operation.GetLock get, Reply reply) throws SkerryException, FuseException {
    OpenedFile file = handle(get.handle()).file();
    closing.await(file.node().id(), get.handle());
    synchronized (file) {
      locks.get(file, get, reply);
    }
  }

  void setLock(Operation.SetLock set, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(set.handle());
    long node = handle.file().node().id();
    boolean doubtful = closing.any(node, set.handle());
    try {
      setLock(handle, set, reply);
    } catch (FuseException e) {
      if (!doubtful || e.errno() != Errno.EAGAIN) {
        throw e;
      }
      closing.await(node, set.handle());
      setLock(handle, set, reply);
    }
  }

  private void setLock(Handle handle, Operation.SetLock set, Reply reply)
      throws SkerryException, FuseException {
    if (set.lock().type() != Operation.LockType.NONE) {
      synchronized (handle.file()) {
        LockSpec.Kind kind = set.wholeFile() ? LockSpec.Kind.FILE : LockSpec.Kind.RANGE;
        handle.lockers().add(new Locker(kind, set.owner()));
      }
    }
    locks.set(handle.file(), set, reply);
  }

  void sync(Operation.Sync sync) throws SkerryException, FuseException {
    handle(sync.handle()).commit();
  }

  void release(Operation.Release release) throws SkerryException, FuseException {
    Handle handle = handle(release.handle());
    handles.remove(release.handle());
    OpenedFile file = handle.file();
    file.node().addMappers(-handle.mappers());
    try {
      unlock(handle);
    } finally {
      closing.released(release.handle());
      opened.release(file);
      if (opened.of(file.node()).isEmpty()) {
        locks.closed(file);
      }
    }
  }

  /// Releases the locks of a closed handle. RELEASE is asynchronous, so the kernel may already have
  /// reused an owner ID for a new open of the same file; that owner's locks are preserved.
  private void unlock(Handle gone) throws SkerryException {
    Optional<SkerryException> failure = Optional.empty();
    for (Locker locker : gone.lockers()) {
      try {
        unlock(gone, locker);
      } catch (SkerryException e) {
        // continue: only attempted releases are retried in the background
        failure = Optional.of(e); 
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private void unlock(Handle gone, Locker locker) throws SkerryException {
    synchronized (gone.file()) {
      if (handles.values().stream()
          .noneMatch(other -> other.file() == gone.file() && other.lockers().contains(locker))) {
        locks.release(gone.file(), locker.kind(), locker.owner());
      }
    }
  }

  void allocate(Operation.Allocate allocate) throws SkerryException, FuseException {
    Handle handle = handle(allocate.handle());
    locks.require(handle.file());
    Fallocate.make(handle.file(), handle.opener(), allocate);
  }
}
