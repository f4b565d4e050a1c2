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

/// Change feeds over the wire. Whoever waits for events does so on a thread of its own, and who may
/// know what is asked again whenever there is something to tell.
public final class FeedHandlers extends FeedServiceGrpc.FeedServiceImplBase {
  /// Less than a client gives an attempt: it hears of a leader that sleeps.
  private static final int MAX_WAIT_MILLIS = 2_000;

  /// Events that follow each other closely are told together: a reader of a busy namespace asks no
  /// more than a hundred times a second.
  private static final int GATHER_MILLIS = 10;

  private final RequestResolver access;
  private final GroupCalls calls;

  public FeedHandlers(RequestResolver access, GroupCalls calls) {
    this.access = access;
    this.calls = calls;
  }

  /// What is watched, and from where on.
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
      // Anew each time: somebody else may lead, and the caller may be somebody less.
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
      throw new RpcException(ErrorCode.RETRY, "the caller has gone");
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

  /// Who begins to watch a directory must be able to list it, so that nobody waits in vain. The
  /// root of a namespace needs only to be entered: there is something below it for everybody.
  private static InodeId find(View view, Caller caller, FileTarget target)
      throws RejectedException {
    Inode found = new PathWalk(view, caller).resolve(target);
    if (found.directory() && !found.id().equals(InodeId.ROOT)) {
      Permissions.require(view, caller, found, Permissions.READ | Permissions.EXECUTE);
    }
    return found.id();
  }

  private long after(FeedPlace place, int namespace) {
    if (place.getIncarnation() != incarnation()) {
      throw new RpcException(
          ErrorCode.PLACE_LOST, "the cluster was restored since, or the place is of another one");
    }
    if (place.getNamespace() != namespace || place.getNumber() < 0) {
      throw RequestMapper.invalid("the place is one in the feed of another namespace");
    }
    return place.getNumber();
  }

  private long incarnation() {
    return access
        .rows()
        .cluster()
        .orElseThrow(() -> new RpcException(ErrorCode.RETRY, "the cluster is not set up yet"))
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
