package io.skerry.metadata.rpc.fs;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.raft.FeedWaiters;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.rpc.FeedEvent;
import io.skerry.proto.rpc.FeedEventKind;
import io.skerry.proto.rpc.FeedPlace;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.FileType;
import io.skerry.proto.rpc.FollowReply;
import io.skerry.proto.rpc.FollowRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.concurrent.TimeUnit;

/// gRPC handlers for change feeds. Each long poll blocks its own virtual thread, and permissions
/// are checked again before every read.
public final class FeedHandlers extends FeedServiceGrpc.FeedServiceImplBase {
  /// Shorter than the client's per-attempt timeout, so that the client can tell an idle feed from a
  /// hung leader.
  private static final int MAX_WAIT_MILLIS = 2_000;

  /// Delay that batches closely spaced events, limiting a reader of a busy namespace to about 100
  /// requests per second.
  private static final int GATHER_MILLIS = 10;

  private final RequestResolver access;
  private final GroupCalls calls;

  public FeedHandlers(RequestResolver access, GroupCalls calls) {
    this.access = access;
    this.calls = calls;
  }

  /// The watched inode and the event number after which to read.
  private record Start(InodeId root, long after) {}

  @Override
  public void follow(FollowRequest request, StreamObserver<FollowReply> observer) {
    Responses.send(observer, "Follow", () -> follow(request));
  }

  private FollowReply follow(FollowRequest request) {
    BlockingPolicy.here();
    RequestResolver.Place place = access.place(request.getFile().getNamespace());
    FeedWaiters waits = place.replica().feedWaits();
    waits.reading(1);
    try {
      return follow(request, place);
    } catch (RpcException e) {
      if (e.code() == ErrorCode.PLACE_LOST) {
        waits.placeLost();
      }
      throw e;
    } finally {
      waits.reading(-1);
    }
  }

  private FollowReply follow(FollowRequest request, RequestResolver.Place place) {
    long end =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(
                request.hasPlace() ? Math.clamp(request.getWaitMillis(), 0, MAX_WAIT_MILLIS) : 0);
    Start start = start(request, place);
    int limit = request.getLimit() <= 0 ? FollowFeed.MAX_LIMIT : request.getLimit();
    long after = start.after();
    while (true) {
      // Resolve again each time: the leader or the caller's permissions may have changed.
      RequestResolver.Place now = access.place(request.getFile().getNamespace());
      FollowFeed query =
          new FollowFeed(access.caller(), now.namespace().id(), start.root(), after, limit);
      FollowFeed.Page page = calls.read(now.replica(), query::answer);
      after = page.last();
      now.replica().feedWaits().behind(page.behind() + page.events().size());
      long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (!page.events().isEmpty() || page.behind() > 0 || millis <= 0) {
        return reply(now, start.root(), page);
      }
      await(now, after, millis);
    }
  }

  private static void await(RequestResolver.Place place, long after, long millis) {
    try {
      place.replica().feedWaits().await(place.namespace().id(), after, millis);
      Thread.sleep(GATHER_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RpcException(ErrorCode.RETRY, "this metadata server is stopping");
    }
    if (Context.current().isCancelled()) {
      throw new RpcException(ErrorCode.RETRY, "the call was cancelled");
    }
  }

  private Start start(FollowRequest request, RequestResolver.Place place) {
    Caller caller = access.caller();
    int namespace = place.namespace().id();
    FileTarget target = RequestMapper.target(request.getFile(), place.namespace());
    return calls.read(
        place.replica(),
        view -> {
          InodeId root =
              request.getRoot() > 0 ? new InodeId(request.getRoot()) : find(view, caller, target);
          return new Start(
              root,
              request.hasPlace()
                  ? after(request.getPlace(), namespace)
                  : FeedRetention.Extent.of(view, namespace).last());
        });
  }

  /// Resolves the inode to watch. A directory requires list permission, since the caller would
  /// otherwise wait for events that it cannot see. The namespace root is exempt, because subtrees
  /// may still be visible.
  private static InodeId find(View view, Caller caller, FileTarget target)
      throws RejectedException {
    Inode found = new PathWalk(view, caller).resolve(target);
    if (found.directory() && !found.id().equals(InodeId.ROOT)) {
      Permissions.require(view, caller, found, Permissions.READ | Permissions.EXECUTE);
    }
    return found.id();
  }

  private long after(FeedPlace cursor, int namespace) {
    if (cursor.getIncarnation() != incarnation()) {
      throw new RpcException(
          ErrorCode.PLACE_LOST, "the cursor predates a restore or belongs to another cluster");
    }
    if (cursor.getNamespace() != namespace || cursor.getNumber() < 0) {
      throw RequestMapper.invalid("the cursor is not valid for this namespace");
    }
    return cursor.getNumber();
  }

  private long incarnation() {
    return access
        .rows()
        .cluster()
        .orElseThrow(() -> new RpcException(ErrorCode.RETRY, "the cluster is still bootstrapping"))
        .incarnation();
  }

  private FollowReply reply(RequestResolver.Place place, InodeId root, FollowFeed.Page page) {
    FollowReply.Builder reply =
        FollowReply.newBuilder()
            .setRoot(root.value())
            .setPlace(
                FeedPlace.newBuilder()
                    .setIncarnation(incarnation())
                    .setNamespace(place.namespace().id())
                    .setNumber(page.last()))
            .setBehind(page.behind());
    page.events().forEach(seen -> reply.addEvents(event(seen)));
    return reply.build();
  }

  private static FeedEvent event(FollowFeed.Seen seen) {
    FeedEvent.Builder event =
        FeedEvent.newBuilder()
            .setNumber(seen.number())
            .setKind(FeedEventKind.forNumber(seen.kind().number()))
            .setPath(seen.path().path())
            .setParent(seen.path().parent().value())
            .setInode(seen.event().what().inode().value())
            .setType(FileType.forNumber(seen.event().what().type().number()))
            .setSize(seen.event().what().size())
            .setVersion(seen.event().what().version())
            .setFilled(seen.event().what().filled())
            .setTimeNanos(seen.timeNanos())
            .setWho(seen.event().who());
    seen.from()
        .ifPresent(from -> event.setFromPath(from.path()).setFromParent(from.parent().value()));
    return event.build();
  }
}
