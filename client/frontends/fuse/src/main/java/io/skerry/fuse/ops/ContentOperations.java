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
import io.skerry.fuse.linux.ProcessMappings;
import io.skerry.fuse.prefetch.Prefetcher;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.OpenFlags;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.StalePages.Range;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.fuse.tree.PageCacheState;
import io.skerry.fuse.writeback.QueuedHandle;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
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

  private final OpenedFiles openFiles;
  private final Prefetcher prefetcher;
  private final EstaleRetryPins retryPins;
  private final LockOperations locks = new LockOperations();
  private final SharedMemoryGuard sharedMemory;
  private final ClosingHandles closing = new ClosingHandles(RELEASE_TIMEOUT);
  private final Map<Long, Handle> handles = new ConcurrentHashMap<>();

  /// Callbacks, by handle, to run once the kernel has invalidated the file's pages. It does so
  /// before `open` returns, so the first request on the handle proves completion.
  private final Map<Long, Runnable> pendingInvalidations = new ConcurrentHashMap<>();

  private final Map<Long, ReadGuard.Recheck> rechecks = new ConcurrentHashMap<>();
  private final AtomicLong lastHandle = new AtomicLong();
  private volatile boolean directIoMmap;

  ContentOperations(
      NodeTable nodes,
      OpenedFiles openFiles,
      Prefetcher prefetcher,
      EstaleRetryPins retryPins,
      FailureLog failures) {
    this.sharedMemory = new SharedMemoryGuard(nodes, openFiles, locks, failures);
    this.openFiles = openFiles;
    this.prefetcher = prefetcher;
    this.retryPins = retryPins;
  }

  void init(boolean directIoMmapSupported) {
    directIoMmap = directIoMmapSupported;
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
      int failuresAtOpen,
      Set<LockOwner> lockOwners) {
    static Handle of(
        OpenedFile file, FileSystem userFiles, boolean reads, boolean writes, int flags) {
      // Appends bypass the page cache: their offset depends on other clients' appends.
      boolean direct = writes && (flags & OpenFlags.APPEND) != 0;
      Optional<ReadPermission> permission =
          reads ? Optional.of(new ReadPermission(file, userFiles)) : Optional.empty();
      return new Handle(
          file,
          userFiles,
          permission,
          writes,
          direct,
          file.failureCount(),
          ConcurrentHashMap.newKeySet());
    }

    /// Returns 1 if this handle permits a writable mapping, otherwise 0.
    int mappableCount() {
      return reads.isPresent() && writes ? 1 : 0;
    }

    void requireReadable() throws SkerryException, FuseException {
      reads.orElseThrow(() -> new FuseException(Errno.EBADF)).require();
    }

    /// Commits, and reports any writes lost since this handle was opened.
    void commit() throws SkerryException {
      file.commitAndCheckErrors(failuresAtOpen);
    }
  }

  private Handle handle(long handleId) throws FuseException {
    Handle handle = handles.get(handleId);
    if (handle == null) {
      throw new FuseException(Errno.EBADF);
    }
    Optional.ofNullable(pendingInvalidations.remove(handleId)).ifPresent(Runnable::run);
    return handle;
  }

  /// Returns whether the handle exists and is open for writing.
  boolean writes(OptionalLong handleId) {
    Handle handle = handleId.isPresent() ? handles.get(handleId.getAsLong()) : null;
    return handle != null && handle.writes();
  }

  /// Returns the ID of the new handle.
  long open(RequestContext context, Node node, Operation.Open open, int thread, Reply reply)
      throws SkerryException, FuseException {
    if (node.type() != FileType.REGULAR) {
      throw new FuseException(node.type() == FileType.DIRECTORY ? Errno.EISDIR : Errno.ENXIO);
    }
    boolean reads = (open.flags() & OpenFlags.ACCESS_MODE) != OpenFlags.WRITE_ONLY;
    boolean writes = (open.flags() & OpenFlags.ACCESS_MODE) != OpenFlags.READ_ONLY;
    if ((open.flags() & OpenFlags.EXECUTE) != 0) {
      // The kernel checks only that some execute bit is set.
      var _ = context.files().access(context.path(node), EXECUTE);
    }
    if (!writes) {
      prefetcher.beforeOpen(context.files(), node);
    }
    String path =
        retryPins.isPinned(thread, node)
            ? context.path(node)
            : openFiles.path(context.files(), node);
    OpenedFile file = openFiles.open(context.files(), node, path, reads, writes);
    Handle handle = Handle.of(file, context.files(), reads, writes, open.flags());
    long handleId = replyOpened(handle, thread, reply);
    if (handle.mappableCount() > 0 && file.hasHoles()) {
      // the cached block count may show holes that a mapping fills
      reply.invalidateAttributesFirst(node.id());
    }
    return handleId;
  }

  /// Makes every read from a handle end with a check.
  void recheckReads(long handleId, ReadGuard.Recheck recheck) {
    rechecks.put(handleId, recheck);
  }

  private void recheck(long handleId) throws SkerryException, FuseException {
    ReadGuard.Recheck recheck = rechecks.get(handleId);
    if (recheck != null) {
      recheck.run();
    }
  }

  long reserveHandle() {
    return lastHandle.incrementAndGet();
  }

  /// Returns a callback that registers a handle which the kernel received from a queued creation.
  QueuedHandle.Handover handover(long handleId, FileSystem userFiles, int flags) {
    return new QueuedHandle.Handover() {
      @Override
      public void openWriter(Node node, FileEditor editor, MemorySegment remaining, Instant written)
          throws SkerryException {
        OpenedFile file = openFiles.registerCreated(userFiles, node, editor);
        boolean reads = (flags & OpenFlags.ACCESS_MODE) != OpenFlags.WRITE_ONLY;
        Handle handle = Handle.of(file, userFiles, reads, /* writes= */ true, flags);
        try {
          if (remaining.byteSize() > 0) {
            long end = editor.status().size();
            var write =
                new Operation.Write(handleId, end, handle.direct(), false, false, false, remaining);
            file.write(userFiles, write, /* thread= */ 0);
            file.setLastUncommittedWrite(written);
          }
        } catch (SkerryException e) {
          openFiles.release(file);
          throw e;
        }
        node.addMappableHandles(handle.mappableCount());
        handles.put(handleId, handle);
      }

      @Override
      public void openReader(Node node, String path) throws SkerryException, FuseException {
        OpenedFile file =
            openFiles.open(userFiles, node, path, /* read= */ true, /* write= */ false);
        handles.put(
            handleId, Handle.of(file, userFiles, /* reads= */ true, /* writes= */ false, flags));
      }

      @Override
      public void release() throws SkerryException {
        ContentOperations.this.release(handleId, Objects.requireNonNull(handles.get(handleId)));
      }
    };
  }

  private long replyOpened(Handle handle, int thread, Reply reply)
      throws SkerryException, FuseException {
    long handleId = reserveHandle();
    handles.put(handleId, handle);
    handle.file().node().addMappableHandles(handle.mappableCount());
    if (handle.mappableCount() > 0) {
      try {
        sharedMemory.onOpened(handle.file(), handle.lockOwners());
      } catch (SkerryException | FuseException e) {
        release(handleId, handle);
        throw e;
      }
    }
    // Under contention the kernel may miss a size increase and report end of file too early.
    boolean direct =
        handle.direct() || (directIoMmap && !handle.writes() && handle.file().isContended());
    Optional<Runnable> invalidation =
        direct ? Optional.empty() : handle.file().node().pages().invalidateOnOpen(thread);
    invalidation.ifPresent(done -> pendingInvalidations.put(handleId, done));
    int cacheFlag = invalidation.isEmpty() ? OpenFlags.FOPEN_KEEP_CACHE : 0;
    reply.opened(handleId, direct ? cacheFlag | OpenFlags.FOPEN_DIRECT_IO : cacheFlag);
    return handleId;
  }

  void create(RequestContext context, Node parent, Operation.Create create, int thread, Reply reply)
      throws SkerryException, FuseException {
    String path = context.nodes().path(parent, create.name());
    CreateOptions options =
        CreateOptions.defaults()
            .withMode(create.mode() & Modes.PERMISSIONS)
            .withUmask(NameOperations.umask(create.umask()));
    boolean reads = (create.flags() & OpenFlags.ACCESS_MODE) != OpenFlags.WRITE_ONLY;
    FileEditor editor;
    try {
      editor = context.files().edit(path, options);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS
          || (create.flags() & OpenFlags.EXCLUSIVE) != 0) {
        throw e;
      }
      editor = openConcurrentlyCreated(context.files(), path, options, reads);
    }
    FileStatus status = editor.status();
    Node node = context.nodes().recordLookup(parent, create.name(), status);

    OpenedFile file = openFiles.registerCreated(context.files(), node, editor);
    if ((create.flags() & OpenFlags.TRUNCATE) != 0 && status.size() > 0) {
      // Another client created the file after the kernel's lookup.
      file.truncate(context.files(), 0);
    }
    reply.entry(node.id(), context.attributes(node, status));
    replyOpened(Handle.of(file, context.files(), reads, true, create.flags()), thread, reply);
  }

  void createUnnamed(
      RequestContext context, Node parent, Operation.CreateUnnamed create, int thread, Reply reply)
      throws SkerryException, FuseException {
    CreateOptions options =
        CreateOptions.defaults()
            .unnamed()
            .withMode(create.mode() & Modes.PERMISSIONS)
            .withUmask(NameOperations.umask(create.umask()));
    FileEditor editor = context.files().edit(context.nodes().path(parent, "(unnamed)"), options);
    FileStatus status = editor.status();
    Node node = context.nodes().recordUnnamed(status);

    OpenedFile file = openFiles.registerCreated(context.files(), node, editor);
    boolean reads = (create.flags() & OpenFlags.ACCESS_MODE) != OpenFlags.WRITE_ONLY;
    reply.entry(node.id(), context.attributes(node, status));
    replyOpened(Handle.of(file, context.files(), reads, true, create.flags()), thread, reply);
  }

  /// Opens a file that was created after the kernel's lookup. For a symbolic link, returns ESTALE
  /// so that the kernel repeats the lookup and resolves the link itself.
  private static FileEditor openConcurrentlyCreated(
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
        var _ = files.access(editor.inodePath(), READ);
      }
      return editor;
    } catch (SkerryException e) {
      editor.abort();
      throw e;
    }
  }

  void read(Operation.Read read, int thread, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(read.handle());
    MemorySegment target = reply.reserve(Math.min(read.size(), MAX_READ_BYTES));
    if (read.direct()) {
      reply.advance(read(handle, read.offset(), target, _ -> {}));
      recheck(read.handle());
      return;
    }
    Range range = new Range(read.offset(), read.offset() + target.byteSize());
    try (PageCacheState.Fill fill = handle.file().node().pages().beginFill(range, thread)) {
      reply.advance(read(handle, read.offset(), target, fill::markServed));
      recheck(read.handle());
    }
  }

  private int read(Handle handle, long position, MemorySegment target, LongConsumer sizeListener)
      throws SkerryException, FuseException {
    handle.requireReadable();
    locks.requireNotLost(handle.file());
    return handle.file().read(position, target, sizeListener);
  }

  void write(Operation.Write write, int thread, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(write.handle());
    if (!handle.writes()) {
      throw new FuseException(Errno.EBADF);
    }
    locks.requireNotLost(handle.file());
    sharedMemory.beforeWrite(handle.file(), handle.lockOwners());
    handle.file().write(handle.opener(), write, thread);
    // The kernel guarantees a following FSYNC only for writes that went through the page cache.
    if (write.sync() && (handle.direct() || write.uncached())) {
      handle.commit();
    }
    Node node = handle.file().node();
    if (write.append() && handle.direct() && node.pages().hasStaleEof()) {
      reply.invalidatePagesFirst(node.id(), node.pages()::invalidateEof);
    }
    reply.int32((int) write.data().byteSize()).int32(0);
  }

  FileStatus truncate(long handleId, long size) throws SkerryException, FuseException {
    Handle handle = handle(handleId);
    sharedMemory.beforeWrite(handle.file(), handle.lockOwners());
    return handle.file().truncate(handle.opener(), size);
  }

  /// Reports the whole file as data if another handle may have filled holes through a mapping (ADR
  /// 0015).
  void seek(Operation.Seek seek, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(seek.handle());
    OpenedFile file = handle.file();
    if (file.node().mappableHandles() == handle.mappableCount()) {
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
    source.requireReadable();
    if (!target.writes()) {
      throw new FuseException(Errno.EBADF);
    }
    locks.requireNotLost(source.file());
    locks.requireNotLost(target.file());
    reply.copied(RangeCopy.cloneRange(source.file(), target.file(), target.opener(), copy));
    recheck(copy.handle());
  }

  void flush(Operation.Flush flush) throws SkerryException, FuseException {
    Handle handle = handle(flush.handle());
    try {
      if (handle.writes()) {
        handle.commit();
      }
    } finally {
      handle.lockOwners().remove(new LockOwner(LockSpec.Kind.RANGE, flush.owner()));
      locks.release(handle.file(), LockSpec.Kind.RANGE, flush.owner());
      if (!handle.lockOwners().isEmpty()) {
        closing.onClose(flush.handle(), handle.file().node().id());
      }
    }
  }

  void getLock(Operation.GetLock get, Reply reply) throws SkerryException, FuseException {
    Handle handle = handle(get.handle());
    OpenedFile file = handle.file();
    if (sharedMemory.isAttaching(file, get.lock())) {
      sharedMemory.claim(file, handle.lockOwners(), handle.writes());
    }
    closing.await(file.node().id(), get.handle());
    synchronized (file) {
      locks.get(file, get, reply);
    }
  }

  void setLock(Operation.SetLock set, int thread, Reply reply)
      throws SkerryException, FuseException {
    Handle handle = handle(set.handle());
    long node = handle.file().node().id();
    if (set.lock().type() == Operation.LockType.NONE) {
      writeBackMappings(handle.file(), thread, reply);
    }
    boolean releasePending = closing.hasPending(node, set.handle());
    try {
      setLock(handle, set, reply);
    } catch (FuseException e) {
      if (!releasePending || e.errno() != Errno.EAGAIN) {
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
        handle.lockOwners().add(new LockOwner(kind, set.owner()));
      }
    }
    locks.set(handle.file(), set, reply);
    if (!set.wholeFile() && sharedMemory.isAttaching(handle.file(), set.lock())) {
      try {
        sharedMemory.claim(handle.file(), handle.lockOwners(), handle.writes());
        sharedMemory.refreshDatabase(handle.file(), reply);
      } catch (SkerryException | FuseException e) {
        locks.release(handle.file(), LockSpec.Kind.RANGE, set.owner());
        throw e;
      }
    }
  }

  /// Fetches what a thread has stored through a mapping, so that its unlock commits that too. The
  /// kernel sends dirty pages when they are invalidated.
  private void writeBackMappings(OpenedFile file, int thread, Reply reply) throws SkerryException {
    Node node = file.node();
    if (node.mappableHandles() > 0
        && locks.mayHold(file)
        && !sharedMemory.isClaimed(file)
        && ProcessMappings.mayWrite(thread, node.inode())) {
      node.pages().markStale();
      reply.invalidatePagesNow(node.id(), node.pages()::invalidateStale);
    }
  }

  void sync(Operation.Sync sync) throws SkerryException, FuseException {
    handle(sync.handle()).commit();
  }

  void release(Operation.Release release) throws SkerryException, FuseException {
    release(release.handle(), handle(release.handle()));
  }

  private void release(long handleId, Handle handle) throws SkerryException {
    handles.remove(handleId);
    rechecks.remove(handleId);
    OpenedFile file = handle.file();
    file.node().addMappableHandles(-handle.mappableCount());
    try {
      sharedMemory.beforeRelease(file, handle.lockOwners());
      unlock(handle);
    } finally {
      closing.released(handleId);
      openFiles.release(file);
      if (openFiles.find(file.node()).isEmpty()) {
        locks.onLastClose(file);
      }
    }
  }

  /// Releases the locks of a closed handle. RELEASE is asynchronous, so the kernel may already have
  /// reused an owner ID for a new open of the same file; that owner's locks are preserved.
  private void unlock(Handle released) throws SkerryException {
    Optional<SkerryException> failure = Optional.empty();
    for (LockOwner lockOwner : released.lockOwners()) {
      try {
        unlock(released, lockOwner);
      } catch (SkerryException e) {
        // continue: only attempted releases are retried in the background
        failure = Optional.of(e);
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private void unlock(Handle released, LockOwner lockOwner) throws SkerryException {
    synchronized (released.file()) {
      if (handles.values().stream()
          .noneMatch(
              other -> other.file() == released.file() && other.lockOwners().contains(lockOwner))) {
        locks.release(released.file(), lockOwner.kind(), lockOwner.owner());
      }
    }
  }

  void allocate(Operation.Allocate allocate) throws SkerryException, FuseException {
    Handle handle = handle(allocate.handle());
    locks.requireNotLost(handle.file());
    Fallocate.execute(handle.file(), handle.opener(), allocate);
  }
}
