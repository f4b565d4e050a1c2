package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.linux.MountPoint;
import io.skerry.fuse.linux.ProcessName;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.OpenFlags;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.RequestHandler;
import io.skerry.fuse.protocol.RequestHeader;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.fuse.writeback.DelegatedTree;
import io.skerry.fuse.writeback.Dentry;
import io.skerry.fuse.writeback.Footprint;
import io.skerry.fuse.writeback.Footprint.Access;
import io.skerry.fuse.writeback.QueuedHandle;
import io.skerry.fuse.writeback.RequestedMode;
import io.skerry.fuse.writeback.WriteBackCache;
import io.skerry.fuse.writeback.WriteBackCache.User;
import io.skerry.proto.types.FileType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Handles the requests of a write-back mount. Each is either served from the cache, or passed to
/// the synchronous dispatcher after the changes that it depends on have been committed.
/// Thread-safe.
public final class WriteBackDispatcher implements RequestHandler {
  private static final int OWNER_SEARCH = 0100;

  /// The invalidation key of all dentries leased under a write delegation; no inode has this ID.
  public static final List<Long> DELEGATED_DENTRIES = List.of(Long.MIN_VALUE);

  /// Far less than the time for which a valid delegation is safe from revocation.
  private static final long LEASE_DEADLINE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final RequestDispatcher synchronous;
  private final WriteBackCache cache;
  private final NodeTable nodes;
  private final ContentOperations contents;

  /// The handles opened on queued files, until they are released.
  private final Map<Long, QueuedHandle> queuedHandles = new ConcurrentHashMap<>();

  public WriteBackDispatcher(RequestDispatcher synchronous, WriteBackCache cache) {
    this.synchronous = synchronous;
    this.cache = cache;
    this.nodes = synchronous.nodes();
    this.contents = synchronous.contents;
  }

  @Override
  public void init(boolean directIoMmap) {
    synchronous.init(directIoMmap);
  }

  @Override
  public boolean leasesListings() {
    return synchronous.leasesListings();
  }

  @Override
  public void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    try {
      switch (operation) {
        case Operation.Sync _, Operation.SyncDirectory _ -> sync(header, operation, reply);
        case Operation.GetExtendedAttribute get
            when get.name().equals(MountPoint.FLUSH_ATTRIBUTE) ->
            flushForUnmount(header.uid(), get, reply);
        case Operation.StatFileSystem _ -> statfs(header, operation, reply);
        case Operation.OnNode onNode -> onNode(header, onNode, reply);
        case Operation.OnHandle onHandle -> onHandle(header, onHandle, reply);
        case Operation.OnMount _ -> synchronous.handle(header, operation, reply);
      }
    } catch (SkerryException e) {
      throw synchronous.toFuseException(operation, e);
    }
  }

  private void sync(RequestHeader header, Operation operation, Reply reply)
      throws SkerryException, FuseException {
    try {
      if (operation instanceof Operation.Sync(long handle)) {
        Optional.ofNullable(queuedHandles.get(handle)).ifPresent(QueuedHandle::complete);
        awaitHandover(handle);
      }
      cache.flush();
      synchronous.handle(header, operation, reply);
    } finally {
      cache.errors().check(header.uid(), nodes.node(header.node()));
    }
  }

  /// For an absolute path, umount(8) calls `statfs`, and runs the helper that reports failures only
  /// if that call fails.
  private void statfs(RequestHeader header, Operation operation, Reply reply)
      throws SkerryException, FuseException {
    cache.flush();
    if (!cache.errors().summary(_ -> true).isEmpty() && ProcessName.is(header.pid(), "umount")) {
      throw new FuseException(Errno.EIO);
    }
    synchronous.handle(header, operation, reply);
  }

  private void flushForUnmount(int caller, Operation.GetExtendedAttribute get, Reply reply)
      throws SkerryException, FuseException {
    cache.flush();
    boolean seesAll = caller == 0 || caller == MountPoint.userId();
    String failures = cache.errors().summary(uid -> seesAll || uid == caller);
    reply.xattr(failures.getBytes(StandardCharsets.UTF_8), get.size());
  }

  private void onNode(RequestHeader header, Operation.OnNode operation, Reply reply)
      throws SkerryException, FuseException {
    User user = new User(header.uid(), synchronous.callers.files(header));
    Node node = nodes.node(header.node());
    synchronous.dentryLeases().onRequest(header.pid());
    Optional<DelegatedTree> tree = cache.tree(user);
    if (tree.isPresent()
        && (operation instanceof Operation.Lookup(String name)
            ? lookUp(tree.get(), node, name, header.pid(), reply)
            : serve(tree.get(), user, node, operation, reply))) {
      synchronous.changes.count(header.node(), operation, /* commits= */ false);
      return;
    }
    if (mayBlockSearch(node, operation)) {
      cache.returnDelegations();
    }
    Footprint footprint = footprint(node, operation);
    cache.prepare(user, footprint);
    try {
      sendToCluster(header, user, node, operation, reply);
    } finally {
      if (footprint.access() == Access.MODIFY) {
        cache.onModified(footprint);
      }
    }
  }

  /// Leases directory entries to the kernel, whose path walks would otherwise be most requests.
  private boolean lookUp(DelegatedTree tree, Node parent, String name, int thread, Reply reply)
      throws FuseException {
    long deadline = System.nanoTime() + LEASE_DEADLINE_NANOS;
    Optional<DelegatedTree.Entry> found = tree.lookUp(parent, name);
    if (!new DelegatedOperations(tree, nodes, reply).replyEntry(found)) {
      return false;
    }
    Node node = found.orElseThrow().node();
    if (node.type() == FileType.DIRECTORY
        && synchronous.callers.isSingleUser()
        && !reply.mayBeStale()) {
      var dentry = new KernelDentryLeases.Dentry(parent.id(), name, node, DELEGATED_DENTRIES);
      synchronous
          .dentryLeases()
          .grant(thread, dentry)
          .ifPresent(
              sent -> reply.cacheDentries(KernelDentryLeases.LEASE_DURATION, deadline, sent));
    }
    return true;
  }

  private boolean serve(
      DelegatedTree tree, User user, Node node, Operation.OnNode operation, Reply reply)
      throws SkerryException, FuseException {
    return switch (operation) {
      case Operation.Create create when !SharedMemoryGuard.isClaimedOnOpen(create.name()) ->
          create(tree, user, node, create, reply);
      case Operation.Open(int flags)
          when (flags & (OpenFlags.ACCESS_MODE | OpenFlags.EXECUTE)) == OpenFlags.READ_ONLY -> {
        long handle = contents.reserveHandle();
        Optional<QueuedHandle> opened =
            tree.openReadOnly(node, contents.handover(handle, user.files(), flags));
        opened.ifPresent(it -> replyOpened(handle, it, 0, reply));
        yield opened.isPresent();
      }
      case Operation.OpenDirectory _ when tree.openDirectory(node) -> {
        synchronous.directories.openLazily(
            synchronous.contextFor(user.files(), reply.generation()), node, reply);
        yield true;
      }
      default -> new DelegatedOperations(tree, nodes, reply).serve(node, operation);
    };
  }

  private void replyOpened(long id, QueuedHandle handle, int flags, Reply reply) {
    queuedHandles.put(id, handle);
    reply.opened(id, flags);
  }

  /// The cluster checks all ancestors of an entry, whereas the cache checks none.
  private static boolean mayBlockSearch(Node node, Operation.OnNode operation) {
    return node.type() == FileType.DIRECTORY
        && operation instanceof Operation.SetAttributes set
        && (set.mode().orElse(OWNER_SEARCH) & OWNER_SEARCH) == 0;
  }

  private void sendToCluster(
      RequestHeader header, User user, Node node, Operation.OnNode operation, Reply reply)
      throws SkerryException, FuseException {
    if (operation instanceof Operation.MakeDirectory(String name, int mode, int umask)) {
      FileStatus created =
          cache.makeRoot(user, node, name, mode & Modes.PERMISSIONS, NameOperations.umask(umask));
      synchronous
          .contextFor(user.files(), reply.generation())
          .replyEntry(node, name, created, reply);
      synchronous.changes.count(header.node(), operation, /* commits= */ false);
      return;
    }
    synchronous.handle(header, operation, reply);
    if (operation instanceof Operation.Unlink(String name)) {
      cache.tree(user).ifPresent(tree -> tree.onRemoved(node, name));
    } else if (operation instanceof Operation.Open
        || operation instanceof Operation.OpenDirectory) {
      cache.tree(user).ifPresent(tree -> tree.onOpened(node));
    }
  }

  private Footprint footprint(Node node, Operation.OnNode operation) throws FuseException {
    return switch (operation) {
      case Operation.Lookup it -> Footprint.of(Access.READ, node, it.name());
      case Operation.GetAttributes _,
          Operation.ReadLink _,
          Operation.Access _,
          Operation.CreateUnnamed _,
          Operation.ListExtendedAttributes _ ->
          Footprint.of(Access.READ, node);
      case Operation.GetExtendedAttribute it -> xattrFootprint(Access.READ, node, it.name());
      case Operation.OpenDirectory _, Operation.ReadDirectory _ -> Footprint.of(Access.LIST, node);
      case Operation.Open _ -> Footprint.of(Access.OPEN, node);
      case Operation.SetAttributes _ -> Footprint.of(Access.MODIFY, node);
      case Operation.SetExtendedAttribute it -> xattrFootprint(Access.MODIFY, node, it.name());
      case Operation.RemoveExtendedAttribute it -> xattrFootprint(Access.MODIFY, node, it.name());
      case Operation.Create it -> Footprint.of(Access.MODIFY, node, it.name());
      case Operation.MakeDirectory it -> Footprint.of(Access.MODIFY, node, it.name());
      case Operation.MakeSymbolicLink it -> Footprint.of(Access.MODIFY, node, it.name());
      case Operation.MakeNode it -> Footprint.of(Access.MODIFY, node, it.name());
      case Operation.Unlink it -> Footprint.of(Access.MODIFY, node, it.name());
      case Operation.RemoveDirectory it -> Footprint.of(Access.MODIFY, node, it.name());
      case Operation.Link it ->
          new Footprint(
              Access.MODIFY,
              List.of(nodes.node(it.existing()).inode()),
              List.of(Dentry.of(node, it.name())));
      case Operation.Rename it ->
          new Footprint(
              Access.MODIFY,
              List.of(),
              List.of(
                  Dentry.of(node, it.name()), Dentry.of(nodes.node(it.newParent()), it.newName())));
    };
  }

  /// Unsupported names, which the kernel asks for before writes, never reach the cluster.
  private static Footprint xattrFootprint(Access access, Node node, String name) {
    return ExtendedAttributes.isSupported(name)
        ? Footprint.of(access, node)
        : new Footprint(Access.READ, List.of(), List.of());
  }

  private boolean create(
      DelegatedTree tree, User user, Node parent, Operation.Create create, Reply reply)
      throws SkerryException {
    long handle = contents.reserveHandle();
    RequestedMode mode = DelegatedOperations.requested(create.mode(), create.umask());
    Optional<QueuedHandle> file =
        tree.createFile(
            parent, create.name(), mode, contents.handover(handle, user.files(), create.flags()));
    if (file.isPresent()) {
      DelegatedTree.Entry entry = file.get().entry();
      reply.entry(entry.node().id(), entry.attributes());
      boolean appends = (create.flags() & OpenFlags.APPEND) != 0;
      replyOpened(handle, file.get(), appends ? OpenFlags.FOPEN_DIRECT_IO : 0, reply);
    }
    return file.isPresent();
  }

  private void onHandle(RequestHeader header, Operation.OnHandle operation, Reply reply)
      throws SkerryException, FuseException {
    // Directory handles are numbered separately.
    QueuedHandle file =
        operation instanceof Operation.ReleaseDirectory
            ? null
            : queuedHandles.get(operation.handle());
    if (file != null) {
      if (operation instanceof Operation.Write write && file.write(write, header.pid())) {
        reply.int32((int) write.data().byteSize()).int32(0);
        return;
      } else if (operation instanceof Operation.Flush && file.complete()) {
        return;
      } else if (operation instanceof Operation.Release) {
        queuedHandles.remove(operation.handle());
        if (file.release()) {
          return;
        }
      } else {
        file.awaitHandover();
      }
    }
    if (operation instanceof Operation.CopyRange copy) {
      awaitHandover(copy.targetHandle());
    }
    synchronous.handle(header, operation, reply);
  }

  private void awaitHandover(long handle) throws SkerryException {
    QueuedHandle file = queuedHandles.get(handle);
    if (file != null) {
      file.awaitHandover();
    }
  }
}
