package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.raft.FeedWaiters;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.ChangeFeedCursor;
import io.skerry.proto.rpc.FeedEvent;
import io.skerry.proto.rpc.FeedEventKind;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.WatchReply;
import io.skerry.proto.rpc.WatchRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// gRPC handlers for change feeds. Each long poll blocks its own virtual thread, and permissions
/// are checked again before every read.
public final class FeedHandlers implements BindableService {
  /// Shorter than the client's per-attempt timeout, so that the client can tell an idle feed from a
  /// hung leader.
  private static final int MAX_WAIT_MILLIS = 2_000;

  /// Delay that batches closely spaced events, limiting a reader of a busy namespace to about 100
  /// requests per second.
  private static final int BATCH_DELAY_MILLIS = 10;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final long serverRun = new SecureRandom().nextLong(1, Long.MAX_VALUE);

  public FeedHandlers(RequestResolver resolver, GroupCalls calls) {
    this.resolver = resolver;
    this.calls = calls;
  }

  /// The watched inode and the event number after which to read.
  private record Start(InodeId root, long after, boolean rolledBack, List<FeedTimeline> former) {}

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(FeedServiceGrpc.getServiceDescriptor())
        .unary(FeedServiceGrpc.getWatchMethod(), this::watch)
        .build();
  }

  private WatchReply watch(WatchRequest request) {
    BlockingPolicy.requireBlockingThread();
    FileRef file = request.getFile();
    RequestResolver.Location location =
        resolver.locateFiles(
            file.getNamespace(),
            Optional.empty(),
            file.getBase() == 0 ? file.getNamesList() : List.of());
    FeedWaiters waiters = location.replica().feedWaiters();
    waiters.addReaders(1);
    try {
      return follow(request, location);
    } catch (RpcException e) {
      if (e.code() == ErrorCode.CURSOR_EXPIRED) {
        waiters.recordExpiredCursor();
      }
      throw e;
    } finally {
      waiters.addReaders(-1);
    }
  }

  private WatchReply follow(WatchRequest request, RequestResolver.Location location) {
    long deadlineNanos =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(
                request.hasCursor() ? Math.clamp(request.getWaitMillis(), 0, MAX_WAIT_MILLIS) : 0);
    Start start = start(request, location);
    int limit = request.getLimit() <= 0 ? FollowFeed.MAX_LIMIT : request.getLimit();
    long after = start.after();
    while (true) {
      // Resolve again each time: the leader or the caller's permissions may have changed.
      RequestResolver.Location current = resolver.locateFiles(request.getFile().getNamespace());
      if (current.namespace().id() != location.namespace().id()) {
        throw RpcException.namespaceDeleted();
      }
      FollowFeed query =
          new FollowFeed(
              resolver.caller(current), current.namespace().id(), start.root(), after, limit);
      // Events are history: following them recalls no write delegation.
      FollowFeed.Page page =
          calls.read(current.replica(), view -> query.execute(view.forHistory()));
      after = page.last();
      current.replica().feedWaiters().readerLag(page.lag() + page.events().size());
      long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (!page.events().isEmpty() || page.lag() > 0 || page.incomplete() || millis <= 0) {
        return reply(current, start, page);
      }
      await(current, after, millis);
    }
  }

  private static void await(RequestResolver.Location location, long after, long millis) {
    try {
      location.replica().feedWaiters().await(location.namespace().id(), after, millis);
      Thread.sleep(BATCH_DELAY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RpcException.stopping();
    }
    if (Context.current().isCancelled()) {
      throw RpcException.retry("the call was cancelled");
    }
  }

  private Start start(WatchRequest request, RequestResolver.Location location) {
    Caller caller = resolver.caller(location);
    int namespace = location.namespace().id();
    FileTarget target = RequestMapper.target(request.getFile(), location.namespace(), caller);
    return calls.read(
        location.replica(),
        view -> {
          InodeId root =
              request.getRoot() > 0
                  ? new InodeId(request.getRoot())
                  : resolveWatchRoot(view, caller, target);
          return new Start(
              root,
              request.hasCursor()
                  ? after(view, request.getCursor(), namespace)
                  : FeedRetention.Bounds.of(view, namespace).last(),
              request.hasEarlier() && !includes(view, request.getEarlier(), namespace),
              request.getListTimelines() ? FollowFeed.formerTimelines(view, namespace) : List.of());
        });
  }

  /// Resolves the inode to watch. A directory requires list permission, since the caller would
  /// otherwise wait for events that it cannot see. The namespace root is exempt, because subtrees
  /// may still be visible.
  private static InodeId resolveWatchRoot(View view, Caller caller, FileTarget target)
      throws RejectedException {
    boolean root = target.base().equals(InodeId.ROOT) && target.names().isEmpty();
    Inode found =
        new PathWalk(view, caller).lookUp(target, root ? NamespaceRole.NONE : NamespaceRole.READER);
    if (!found.id().isLive()) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED, "Snapshots and file versions cannot be watched");
    }
    if (found.isDirectory() && !found.id().equals(InodeId.ROOT)) {
      Permissions.require(view, caller, found, Permissions.READ | Permissions.EXECUTE);
    }
    return found.id();
  }

  private static boolean includes(View view, ChangeFeedCursor cursor, int namespace) {
    return FollowFeed.includes(view, namespace, cursor.getTimeline(), cursor.getSequence());
  }

  private long after(View view, ChangeFeedCursor cursor, int namespace) {
    if (cursor.getIncarnation() != incarnation()) {
      throw new RpcException(
          ErrorCode.CURSOR_EXPIRED, "the cursor predates a restore or belongs to another cluster");
    }
    if (Namespaces.isDeleted(view, cursor.getNamespace())) {
      throw RpcException.namespaceDeleted();
    }
    if (cursor.getNamespace() != namespace || cursor.getSequence() < 0) {
      throw RpcException.invalid("the cursor is not valid for this namespace");
    }
    if (!includes(view, cursor, namespace)) {
      throw new RpcException(
          ErrorCode.CURSOR_EXPIRED, "the cluster was rolled back to a state before the cursor");
    }
    return cursor.getSequence();
  }

  private long incarnation() {
    return resolver.snapshot().cluster().orElseThrow(RpcException::bootstrapping).incarnation();
  }

  private WatchReply reply(RequestResolver.Location location, Start start, FollowFeed.Page page) {
    Caller caller = resolver.caller();
    WatchReply.Builder reply =
        WatchReply.newBuilder()
            .setRoot(start.root().value())
            .setRolledBack(start.rolledBack())
            .setServerRun(serverRun)
            .setCursor(cursor(location.namespace().id(), page.timeline(), page.last()))
            .setLag(page.lag())
            .setCluster(
                resolver.snapshot().cluster().orElseThrow(RpcException::bootstrapping).cluster())
            .setUid(caller.uid())
            .setGid(caller.gid())
            .addAllGroups(caller.groups())
            .setIncomplete(page.incomplete());
    page.events().forEach(visible -> reply.addEvents(event(visible)));
    start
        .former()
        .forEach(it -> reply.addFormerTimelines(cursor(it.namespace(), it.id(), it.last())));
    return reply.build();
  }

  private ChangeFeedCursor cursor(int namespace, long timeline, long sequence) {
    return ChangeFeedCursor.newBuilder()
        .setIncarnation(incarnation())
        .setNamespace(namespace)
        .setTimeline(timeline)
        .setSequence(sequence)
        .build();
  }

  static FeedEvent event(FollowFeed.VisibleEvent visible) {
    FeedEvent.Builder event =
        FeedEvent.newBuilder()
            .setSequence(visible.number())
            .setKind(FeedEventKind.forNumber(visible.kind().number()))
            .setPath(visible.path().path())
            .setParent(visible.path().parent().value())
            .setInode(visible.event().subject().inode().value())
            .setType(FileType.forNumber(visible.event().subject().type().number()))
            .setSize(visible.event().subject().size())
            .setVersion(visible.event().subject().version())
            .setNonEmpty(visible.event().subject().hasChildren())
            .setReplaced(visible.event().replaced())
            .setTimeNanos(visible.timeNanos())
            .setPrincipal(visible.event().cause().principal());
    visible
        .from()
        .ifPresent(from -> event.setFromPath(from.path()).setFromParent(from.parent().value()));
    return event.build();
  }
}
