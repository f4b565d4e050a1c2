package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.fuse.content.OpenedFiles;
import io.skerry.fuse.linux.LinuxScheduler;
import io.skerry.fuse.prefetch.PrefetchedFiles;
import io.skerry.fuse.prefetch.Prefetcher;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.protocol.RequestHandler;
import io.skerry.fuse.protocol.RequestHeader;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// Dispatches FUSE requests to the operation handlers and maps their errors to errno values.
/// Thread-safe.
public final class RequestDispatcher implements RequestHandler {
  /// Path walks through a directory before its dentry is leased. A lease delays modifications, so
  /// it is granted only after lookups have cost a few milliseconds.
  private static final int WALKS_BEFORE_LEASE = 256;

  private final NodeTable nodes;
  private final OpenedFiles openFiles;
  private final CallerFileSystems callers;
  private final AccountIdCache accounts;
  private final UserOperations mountOperations;
  private final FailureLog failures;
  private final ContentOperations contents;
  private final EstaleRetryPins retryPins;
  private final LocalChangeCounter changes = new LocalChangeCounter();
  private final KernelDentryLeases dentryLeases;
  private final DirectoryOperations directories;

  /// @param callers maps each caller to a file system view
  /// @param root the mounted directory
  public RequestDispatcher(
      Skerry skerry,
      CallerFileSystems callers,
      FileStatus root,
      boolean lookahead,
      Consumer<String> log) {
    this.callers = callers;
    nodes = new NodeTable(root);
    PrefetchedFiles prefetched = new PrefetchedFiles();
    Prefetcher prefetcher = new Prefetcher(nodes, prefetched, lookahead);
    openFiles = new OpenedFiles(nodes, prefetched, log);
    dentryLeases = new KernelDentryLeases(new LinuxScheduler(), log);
    accounts = new AccountIdCache(skerry.cluster());
    failures = new FailureLog(log, System::nanoTime);
    directories = new DirectoryOperations(changes, prefetcher, dentryLeases, failures);
    retryPins = new EstaleRetryPins(nodes, openFiles);
    contents = new ContentOperations(openFiles, prefetcher, retryPins);
    mountOperations = operationsFor(skerry.files(), /* generation= */ -1);
  }

  private UserOperations operationsFor(FileSystem files, long generation) {
    return UserOperations.of(
        new RequestContext(files, callers.isMountIdentity(files), nodes, openFiles, generation),
        accounts,
        contents);
  }

  @Override
  public void init(boolean directIoMmap) {
    contents.init(directIoMmap);
  }

  @Override
  public boolean leasesListings() {
    return callers.isSingleUser();
  }

  @Override
  public void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    boolean commits =
        operation instanceof Operation.Release release
            && contents.writes(OptionalLong.of(release.handle()));
    try {
      switch (operation) {
        case Operation.OnNode onNode ->
            onNodeWithStaleRetry(
                operationsFor(callers.files(header), reply.generation()),
                nodes.node(header.node()),
                onNode,
                header.pid(),
                reply);
        case Operation.OnHandle onHandle -> onHandle(onHandle, header.pid(), reply);
        case Operation.OnMount onMount -> onMount(header.node(), onMount, reply);
      }
    } catch (SkerryException e) {
      failures.logFailure(operation, e);
      throw ErrnoMapper.of(e);
    } catch (FuseException e) {
      failures.logUnsupported(operation, e);
      throw e;
    } finally {
      changes.count(header.node(), operation, commits);
    }
  }

  /// Runs a node operation. Non-directories are accessed by their last known name. If that name no
  /// longer exists, ESTALE makes the kernel repeat the lookup: the caller may have used another
  /// hard link or may want to create the file.
  private void onNodeWithStaleRetry(
      UserOperations operations, Node node, Operation.OnNode operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    dentryLeases.onRequest(thread);
    try {
      onNode(operations, node, operation, thread, reply);
      retryPins.onSuccess(thread, node);
    } catch (SkerryException e) {
      boolean nameRemoved =
          e.errorCode() == ErrorCode.NOT_FOUND && node.type() != FileType.DIRECTORY;
      if (nameRemoved || e.errorCode() == ErrorCode.STALE) {
        retryPins.expectRetry(thread);
        throw new FuseException(Errno.ESTALE);
      }
      throw e;
    } catch (FuseException e) {
      if (e.errno() == Errno.ESTALE) {
        retryPins.expectRetry(thread);
      }
      throw e;
    }
  }

  private void lookUp(
      UserOperations operations, Node parent, Operation.Lookup lookup, int thread, Reply reply)
      throws SkerryException, FuseException {
    parent.recordChildLookup();
    Optional<LeasedStatus> pinned =
        retryPins.pinIfRetrying(thread, operations.context().files(), parent, lookup.name());
    if (pinned.isPresent()) {
      operations.context().replyEntry(parent, lookup.name(), pinned.get(), reply);
    } else {
      maybeLeaseDentry(
          parent, lookup.name(), operations.names().lookUp(parent, lookup, reply), thread, reply);
    }
  }

  /// Leases the dentry of a frequently walked directory. Disabled in multi-user mode, where a
  /// cached dentry would bypass other users' permission checks.
  private void maybeLeaseDentry(Node parent, String name, Node node, int thread, Reply reply)
      throws SkerryException {
    if (node.type() == FileType.DIRECTORY
        && callers.isSingleUser()
        && !reply.mayBeStale()
        && node.recordWalk(WALKS_BEFORE_LEASE)) {
      Optional<CachedFiles.DentryLease> found =
          CachedFiles.of(mountOperations.context().files()).cachedDentry(nodes.path(parent, name));
      if (found.isPresent() && found.get().inode() == node.inode()) {
        CachedFiles.DentryLease delegation = found.get();
        dentryLeases
            .grant(
                thread,
                new KernelDentryLeases.Dentry(
                    parent.id(), name, node, delegation.invalidationKeys()))
            .ifPresent(
                sent ->
                    reply.cacheDentries(
                        KernelDentryLeases.LEASE_DURATION, delegation.untilNanos(), sent));
      }
    }
  }

  private void onNode(
      UserOperations operations, Node node, Operation.OnNode operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    RequestContext context = operations.context();
    switch (operation) {
      case Operation.Lookup lookup -> lookUp(operations, node, lookup, thread, reply);
      case Operation.ReadLink _ -> operations.names().readLink(node, reply);
      case Operation.MakeDirectory request ->
          operations.names().makeDirectory(node, request, reply);
      case Operation.MakeSymbolicLink request ->
          operations.names().makeSymbolicLink(node, request, reply);
      case Operation.MakeNode request -> operations.names().makeNode(node, request, reply);
      case Operation.Link link -> operations.names().link(node, link, reply);
      case Operation.Unlink unlink -> operations.names().unlink(node, unlink);
      case Operation.RemoveDirectory remove -> operations.names().removeDirectory(node, remove);
      case Operation.Rename rename -> operations.names().rename(node, rename);
      case Operation.GetAttributes _ -> operations.attributes().get(node, thread, reply);
      case Operation.SetAttributes set -> operations.attributes().set(node, set, reply);
      case Operation.Access access -> operations.attributes().access(node, access);
      case Operation.GetExtendedAttribute get -> operations.xattrs().get(node, get, reply);
      case Operation.ListExtendedAttributes list -> operations.xattrs().list(node, list, reply);
      case Operation.SetExtendedAttribute set -> operations.xattrs().set(node, set);
      case Operation.RemoveExtendedAttribute remove -> operations.xattrs().remove(node, remove);
      case Operation.Open open -> contents.open(context, node, open, thread, reply);
      case Operation.Create create -> contents.create(context, node, create, thread, reply);
      case Operation.OpenDirectory _ -> directories.open(context, node, reply);
      case Operation.ReadDirectory read -> directories.read(context, node, read, thread, reply);
    }
  }

  private void onHandle(Operation.OnHandle operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    switch (operation) {
      case Operation.Read read -> contents.read(read, thread, reply);
      case Operation.Write write -> contents.write(write, thread, reply);
      case Operation.Flush flush -> contents.flush(flush);
      case Operation.Sync sync -> contents.sync(sync);
      case Operation.Seek seek -> contents.seek(seek, reply);
      case Operation.CopyRange copy -> contents.copyRange(copy, reply);
      case Operation.Allocate allocate -> contents.allocate(allocate);
      case Operation.Release release -> contents.release(release);
      case Operation.GetLock get -> contents.getLock(get, reply);
      case Operation.SetLock set -> contents.setLock(set, reply);
      case Operation.ReleaseDirectory release -> directories.release(release);
    }
  }

  private void onMount(long node, Operation.OnMount operation, Reply reply)
      throws SkerryException, FuseException {
    switch (operation) {
      case Operation.StatFileSystem _ -> mountOperations.attributes().statfs(reply);
      case Operation.Forget _ when node < 0 -> dentryLeases.onMarkerForgotten(node);
      case Operation.Forget forget -> nodes.forget(node, forget.lookups());
      case Operation.BatchForget forget ->
          forget.nodes().forEach(each -> nodes.forget(each.node(), each.lookups()));
      case Operation.Interrupt _ -> {
        // Lock waits have already been interrupted. Other calls run to their deadline, because
        // aborting them could lose writes.
      }
      case Operation.SyncDirectory _ -> {
        // Directory changes are durable before they are acknowledged.
      }
      case Operation.Destroy _ -> openFiles.commitAll();
    }
  }

  public NodeTable nodes() {
    return nodes;
  }

  public KernelDentryLeases dentryLeases() {
    return dentryLeases;
  }

  public OpenedFiles openFiles() {
    return openFiles;
  }

  /// Commits the pending writes of all open files.
  public void commitAll() {
    openFiles.commitAll();
  }

  /// Closes all files that are still open.
  public void close() {
    openFiles.closeAll();
  }
}
