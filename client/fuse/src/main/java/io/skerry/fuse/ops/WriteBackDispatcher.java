package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.linux.MountPoint;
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
import io.skerry.fuse.writeback.NewFile;
import io.skerry.fuse.writeback.WriteBackCache;
import io.skerry.fuse.writeback.WriteBackCache.User;
import io.skerry.proto.types.FileType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Handles the requests of a write-back mount. Each is either served from the cache, or passed to
/// the synchronous dispatcher after the changes that it depends on have been committed.
/// Thread-safe.
public final class WriteBackDispatcher implements RequestHandler {
  private static final int OWNER_SEARCH = 0100;

  private final RequestDispatcher synchronous;
  private final WriteBackCache cache;
  private final NodeTable nodes;
  private final ContentOperations contents;

  /// The handles returned by queued creations, until they are released.
  private final Map<Long, NewFile> newFiles = new ConcurrentHashMap<>();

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
        Optional.ofNullable(newFiles.get(handle)).ifPresent(NewFile::complete);
        awaitHandover(handle);
      }
      cache.flush();
      synchronous.handle(header, operation, reply);
    } finally {
      cache.errors().check(header.uid(), nodes.node(header.node()));
    }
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
        && (operation instanceof Operation.Create create
            ? create(tree.get(), user, node, create, reply)
            : new DelegatedOperations(tree.get(), nodes, reply).serve(node, operation))) {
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
    }
  }

  private Footprint footprint(Node node, Operation.OnNode operation) throws FuseException {
    return switch (operation) {
      case Operation.Lookup it -> Footprint.of(Access.READ, node, it.name());
      case Operation.GetAttributes _,
          Operation.ReadLink _,
          Operation.Access _,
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
    int mode = DelegatedOperations.masked(create.mode(), create.umask());
    Optional<NewFile> file =
        tree.createFile(
            parent, create.name(), mode, contents.handover(handle, user.files(), create.flags()));
    if (file.isPresent()) {
      newFiles.put(handle, file.get());
      DelegatedTree.Entry entry = file.get().entry();
      reply.entry(entry.node().id(), entry.attributes());
      reply.opened(
          handle, (create.flags() & OpenFlags.APPEND) == 0 ? 0 : OpenFlags.FOPEN_DIRECT_IO);
    }
    return file.isPresent();
  }

  private void onHandle(RequestHeader header, Operation.OnHandle operation, Reply reply)
      throws SkerryException, FuseException {
    // Directory handles are numbered separately.
    NewFile file =
        operation instanceof Operation.ReleaseDirectory ? null : newFiles.get(operation.handle());
    if (file != null) {
      if (operation instanceof Operation.Write write && file.write(write, header.pid())) {
        reply.int32((int) write.data().byteSize()).int32(0);
        return;
      } else if (operation instanceof Operation.Flush && file.complete()) {
        return;
      } else if (operation instanceof Operation.Release) {
        newFiles.remove(operation.handle());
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
    NewFile file = newFiles.get(handle);
    if (file != null) {
      file.awaitHandover();
    }
  }
}
