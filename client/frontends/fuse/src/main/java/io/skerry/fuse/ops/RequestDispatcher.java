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
import io.skerry.fuse.protocol.OpenFlags;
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
import java.util.Set;
import java.util.function.Consumer;

/// Dispatches FUSE requests to the operation handlers and maps their errors to errno values.
/// Thread-safe.
public final class RequestDispatcher implements RequestHandler {
  /// Path walks through a directory before its dentry is leased. A lease delays modifications, so
  /// it is granted only after lookups have cost a few milliseconds.
  private static final int WALKS_BEFORE_LEASE = 256;

  private final NodeTable nodes;
  private final OpenedFiles openFiles;
  final CallerFileSystems callers;
  private final AccountIdCache accounts;
  private final FailureLog failures;
  private final ReadGuard readGuard;
  final ContentOperations contents;
  private final EstaleRetryPins retryPins;
  final LocalChangeCounter changes = new LocalChangeCounter();
  private final KernelDentryLeases dentryLeases;
  final DirectoryOperations directories;

  /// What the mount does beyond the requests that it receives.
  ///
  /// @param lookahead whether to prefetch during directory scans
  public record Policies(boolean lookahead, Optional<ReadPolicy> reads) {}

  /// @param callers maps each caller to a file system view
  /// @param root the mounted directory
  public RequestDispatcher(
      Skerry skerry,
      CallerFileSystems callers,
      FileStatus root,
      Policies policies,
      Consumer<String> log) {
    this.callers = callers;
    nodes = new NodeTable(root, policies.reads().map(ReadPolicy::markers).orElse(Set.of()));
    PrefetchedFiles prefetched = new PrefetchedFiles();
    Prefetcher prefetcher = new Prefetcher(nodes, prefetched, policies.lookahead());
    openFiles = new OpenedFiles(nodes, prefetched, log);
    dentryLeases = new KernelDentryLeases(new LinuxScheduler(), log);
    accounts = new AccountIdCache(skerry.cluster());
    failures = new FailureLog(log, System::nanoTime);
    directories = new DirectoryOperations(changes, prefetcher, dentryLeases, failures);
    retryPins = new EstaleRetryPins(nodes, openFiles);
    readGuard = new ReadGuard(policies.reads(), nodes, callers, failures);
    contents = new ContentOperations(nodes, openFiles, prefetcher, retryPins, failures);
  }

  RequestContext contextFor(FileSystem files, long generation) {
    return new RequestContext(files, callers.isMountIdentity(files), nodes, openFiles, generation);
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
                contextFor(callers.files(header), reply.generation()),
                nodes.node(header.node()),
                onNode,
                header.pid(),
                reply);
        case Operation.OnHandle onHandle -> onHandle(onHandle, header.pid(), reply);
        case Operation.OnMount onMount -> onMount(header.node(), onMount, reply);
      }
    } catch (SkerryException e) {
      throw toFuseException(operation, e);
    } catch (FuseException e) {
      failures.logUnsupported(operation, e);
      throw e;
    } finally {
      changes.count(header.node(), operation, commits);
    }
  }

  FuseException toFuseException(Operation operation, SkerryException failure) {
    failures.logFailure(operation, failure);
    return new FuseException(ErrnoMapper.errno(failure.errorCode()));
  }

  /// Runs a node operation. Non-directories are accessed by their last known name. If that name no
  /// longer exists, ESTALE makes the kernel repeat the lookup: the caller may have used another
  /// hard link or may want to create the file.
  private void onNodeWithStaleRetry(
      RequestContext context, Node node, Operation.OnNode operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    dentryLeases.onRequest(thread);
    try {
      onNode(context, node, operation, thread, reply);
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
      RequestContext context, Node parent, Operation.Lookup lookup, int thread, Reply reply)
      throws SkerryException, FuseException {
    parent.recordChildLookup();
    Optional<LeasedStatus> pinned =
        retryPins.pinIfRetrying(thread, context.files(), parent, lookup.name());
    if (pinned.isPresent()) {
      context.replyEntry(parent, lookup.name(), pinned.get(), reply);
    } else {
      Node found =
          new NameOperations(context).lookUp(parent, lookup, new SpecialFileGuard(callers), reply);
      maybeLeaseDentry(parent, lookup.name(), found, thread, reply);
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
          CachedFiles.of(callers.mountFiles()).cachedDentry(nodes.path(parent, name));
      if (found.isPresent() && found.get().inode() == node.inode()) {
        CachedFiles.DentryLease delegation = found.get();
        dentryLeases
            .grant(
                thread,
                new KernelDentryLeases.Dentry(
                    parent.id(), name, node, delegation.invalidationKeys()))
            .ifPresent(sent ->
                reply.cacheDentries(
                    KernelDentryLeases.LEASE_DURATION, delegation.untilNanos(), sent));
      }
    }
  }

  private void onNode(
      RequestContext context, Node node, Operation.OnNode operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    NameOperations names = new NameOperations(context);
    AttributeOperations attributes = new AttributeOperations(context, contents);
    ExtendedAttributes xattrs = new ExtendedAttributes(context, accounts, callers.ids().known());
    switch (operation) {
      case Operation.Lookup lookup -> lookUp(context, node, lookup, thread, reply);
      case Operation.ReadLink _ -> {
        var _ = readGuard.check(context, node);
        names.readLink(node, reply);
      }
      case Operation.MakeDirectory request -> names.makeDirectory(node, request, reply);
      case Operation.MakeSymbolicLink request -> names.makeSymbolicLink(node, request, reply);
      case Operation.MakeNode request -> names.makeNode(node, request, reply);
      case Operation.Link link -> names.link(node, link, reply);
      case Operation.Unlink unlink -> names.unlink(node, unlink);
      case Operation.RemoveDirectory remove -> names.removeDirectory(node, remove);
      case Operation.Rename rename -> names.rename(node, rename);
      case Operation.GetAttributes _ -> attributes.get(node, thread, reply);
      case Operation.SetAttributes set -> attributes.set(node, set, reply);
      case Operation.Access access -> attributes.access(node, access);
      case Operation.GetExtendedAttribute get -> xattrs.get(node, get, reply);
      case Operation.ListExtendedAttributes list -> xattrs.list(node, list, reply);
      case Operation.SetExtendedAttribute set -> xattrs.set(node, set);
      case Operation.RemoveExtendedAttribute remove -> xattrs.remove(node, remove);
      case Operation.Open open -> {
        boolean reads = (open.flags() & OpenFlags.ACCESS_MODE) != OpenFlags.WRITE_ONLY;
        Optional<ReadGuard.Recheck> recheck =
            reads ? readGuard.check(context, node) : Optional.empty();
        long handle = contents.open(context, node, open, thread, reply);
        recheck.ifPresent(it -> contents.recheckReads(handle, it));
      }
      case Operation.Create create -> contents.create(context, node, create, thread, reply);
      case Operation.CreateUnnamed create ->
          contents.createUnnamed(context, node, create, thread, reply);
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
      case Operation.SetLock set -> contents.setLock(set, thread, reply);
      case Operation.ReleaseDirectory release -> directories.release(release);
    }
  }

  private void onMount(long node, Operation.OnMount operation, Reply reply)
      throws SkerryException, FuseException {
    switch (operation) {
      case Operation.StatFileSystem _ ->
          new AttributeOperations(contextFor(callers.mountFiles(), /* generation= */ -1), contents)
              .statfs(reply);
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
}
