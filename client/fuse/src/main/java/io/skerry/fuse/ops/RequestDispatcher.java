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
  private static final int WALKS_BEFORE_LOAN = 256;

  private final NodeTable nodes;
  private final OpenedFiles opened;
  private final CallerFileSystems callers;
  private final Accounts accounts;
  private final UserOperations own;
  private final FailureLog failures;
  private final ContentOperations contents;
  private final EstaleRetryPins tries;
  private final LocalChangeCounter changes = new LocalChangeCounter();
  private final KernelDentryLeases lent;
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
    PrefetchedFiles early = new PrefetchedFiles();
    Prefetcher ahead = new Prefetcher(nodes, early, lookahead);
    opened = new OpenedFiles(nodes, early, log);
    lent = new KernelDentryLeases(new LinuxScheduler(), log);
    accounts = new Accounts(skerry.cluster());
    failures = new FailureLog(log, System::nanoTime);
    directories = new DirectoryOperations(changes, ahead, lent, failures);
    tries = new EstaleRetryPins(nodes, opened);
    contents = new ContentOperations(opened, ahead, tries);
    own = face(skerry.files(), /* moment= */ -1);
  }

  private UserOperations face(FileSystem files, long moment) {
    return UserOperations.of(
        new RequestContext(files, callers.own(files), nodes, opened, moment), accounts, contents);
  }

  @Override
  public void begin(boolean mapsDirectHandles) {
    contents.begin(mapsDirectHandles);
  }

  @Override
  public boolean lendsListings() {
    return callers.alike();
  }

  @Override
  public void handle(RequestHeader header, Operation operation, Reply reply) throws FuseException {
    boolean commits =
        operation instanceof Operation.Release release
            && contents.writes(OptionalLong.of(release.handle()));
    try {
      switch (operation) {
        case Operation.OnNode onNode ->
            reaching(
                face(callers.files(header), reply.moment()),
                nodes.node(header.node()),
                onNode,
                header.pid(),
                reply);
        case Operation.OnHandle onHandle -> onHandle(onHandle, header.pid(), reply);
        case Operation.OnMount onMount -> onMount(header.node(), onMount, reply);
      }
    } catch (SkerryException e) {
      failures.failed(operation, e);
      throw ErrnoMapper.of(e);
    } catch (FuseException e) {
      failures.refused(operation, e);
      throw e;
    } finally {
      changes.count(header.node(), operation, commits);
    }
  }

  /// Runs a node operation. Non-directories are accessed by their last known name. If that name no
  /// longer exists, ESTALE makes the kernel repeat the lookup: the caller may have used another
  /// hard link or may want to create the file.
  private void reaching(
      UserOperations face, Node node, Operation.OnNode operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    lent.asks(thread);
    try {
      onNode(face, node, operation, thread, reply);
      tries.reached(thread, node);
    } catch (SkerryException e) {
      boolean gone = e.errorCode() == ErrorCode.NOT_FOUND && node.type() != FileType.DIRECTORY;
      if (gone || e.errorCode() == ErrorCode.STALE) {
        tries.expect(thread);
        throw new FuseException(Errno.ESTALE);
      }
      throw e;
    } catch (FuseException e) {
      if (e.errno() == Errno.ESTALE) {
        tries.expect(thread);
      }
      throw e;
    }
  }

  private void lookUp(
      UserOperations face, Node parent, Operation.Lookup lookup, int thread, Reply reply)
      throws SkerryException, FuseException {
    parent.searched();
    Optional<LeasedStatus> held = tries.hold(thread, face.surface().files(), parent, lookup.name());
    if (held.isPresent()) {
      face.surface().entry(parent, lookup.name(), held.get(), reply);
    } else {
      lend(parent, lookup.name(), face.names().lookUp(parent, lookup, reply), thread, reply);
    }
  }

  /// Leases the dentry of a frequently walked directory. Disabled in multi-user mode, where a
  /// cached dentry would bypass other users' permission checks.
  private void lend(Node parent, String name, Node node, int thread, Reply reply)
      throws SkerryException {
    if (node.type() == FileType.DIRECTORY
        && callers.alike()
        && !reply.mayBeStale()
        && node.walked(WALKS_BEFORE_LOAN)) {
      Optional<CachedFiles.Place> found =
          CachedFiles.of(own.surface().files()).place(nodes.path(parent, name));
      if (found.isPresent() && found.get().inode() == node.inode()) {
        CachedFiles.Place place = found.get();
        lent.lend(thread, new KernelDentryLeases.Name(parent.id(), name, node, place.marks()))
            .ifPresent(sent -> reply.keepNames(KernelDentryLeases.TIME, place.untilNanos(), sent));
      }
    }
  }

  private void onNode(
      UserOperations face, Node node, Operation.OnNode operation, int thread, Reply reply)
      throws SkerryException, FuseException {
    RequestContext surface = face.surface();
    switch (operation) {
      case Operation.Lookup lookup -> lookUp(face, node, lookup, thread, reply);
      case Operation.ReadLink _ -> face.names().readLink(node, reply);
      case Operation.MakeDirectory make -> face.names().makeDirectory(node, make, reply);
      case Operation.MakeSymbolicLink make -> face.names().makeSymbolicLink(node, make, reply);
      case Operation.MakeNode make -> face.names().makeNode(node, make, reply);
      case Operation.Link link -> face.names().link(node, link, reply);
      case Operation.Unlink unlink -> face.names().unlink(node, unlink);
      case Operation.RemoveDirectory remove -> face.names().removeDirectory(node, remove);
      case Operation.Rename rename -> face.names().rename(node, rename);
      case Operation.GetAttributes _ -> face.attributes().get(node, thread, reply);
      case Operation.SetAttributes set -> face.attributes().set(node, set, reply);
      case Operation.Access access -> face.attributes().access(node, access);
      case Operation.GetExtendedAttribute get -> face.extended().get(node, get, reply);
      case Operation.ListExtendedAttributes list -> face.extended().list(node, list, reply);
      case Operation.SetExtendedAttribute set -> face.extended().set(node, set);
      case Operation.RemoveExtendedAttribute remove -> face.extended().remove(node, remove);
      case Operation.Open open -> contents.open(surface, node, open, thread, reply);
      case Operation.Create create -> contents.create(surface, node, create, thread, reply);
      case Operation.OpenDirectory _ -> directories.open(surface, node, reply);
      case Operation.ReadDirectory read -> directories.read(surface, node, read, thread, reply);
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
      case Operation.StatFileSystem _ -> own.attributes().room(reply);
      case Operation.Forget _ when node < 0 -> lent.received(node);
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
      case Operation.Destroy _ -> opened.commitAll();
    }
  }

  public NodeTable nodes() {
    return nodes;
  }

  public KernelDentryLeases lent() {
    return lent;
  }

  public OpenedFiles opened() {
    return opened;
  }

  /// Commits the pending writes of all open files.
  public void commitAll() {
    opened.commitAll();
  }

  /// Closes all files that are still open.
  public void close() {
    opened.closeAll();
  }
}
