package io.skerry.metadata.rpc.fs;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.FindLock;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.AwaitLockReply;
import io.skerry.proto.rpc.AwaitLockRequest;
import io.skerry.proto.rpc.FindLockReply;
import io.skerry.proto.rpc.FindLockRequest;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.ReleaseLocksReply;
import io.skerry.proto.rpc.ReleaseLocksRequest;
import io.skerry.proto.rpc.TakeLockReply;
import io.skerry.proto.rpc.TakeLockRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// gRPC handlers for advisory locks. Waiting for a lock does not occupy a thread.
public final class LockHandlers extends LockServiceGrpc.LockServiceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(LockHandlers.class);

  /// Shorter than the client's per-attempt timeout, so that the client can tell a contended lock
  /// from a hung leader.
  private static final int MAX_WAIT_MILLIS = 2_000;

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;

  public LockHandlers(
      RequestResolver access, GroupCalls calls, Mutations mutations, CapabilityIssuer grants) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.files = new FileCalls(access, mutations, grants.readHandles());
  }

  @Override
  public void takeLock(TakeLockRequest request, StreamObserver<TakeLockReply> observer) {
    Responses.begin(
        observer,
        "TakeLock",
        call -> {
          FileCalls.Ask ask = files.resolve(request.getFile());
          LockRequest wish = RequestMapper.lock(request.getLock(), request.getId().getSession());
          files.submit(
              ask,
              new FileCalls.Wanted(
                  request.getId(), new AcquireLock(ask.caller(), ask.target(), wish)),
              call,
              (applied, view) ->
                  TakeLockReply.newBuilder()
                      .setInode(applied.id())
                      .setFence(applied.outcome().ids().get(1))
                      .setHolding(applied.outcome().ids().get(2))
                      .build());
        });
  }

  @Override
  public void releaseLocks(
      ReleaseLocksRequest request, StreamObserver<ReleaseLocksReply> observer) {
    Responses.begin(
        observer,
        "ReleaseLocks",
        call -> {
          RequestResolver.Place place = access.place(request.getNamespace());
          Caller caller = access.caller();
          LockRequest wish = RequestMapper.lock(request.getLock(), request.getId().getSession());
          ReleaseLocks command =
              new ReleaseLocks(
                  caller,
                  place.namespace().id(),
                  RequestMapper.inode(request.getInode()),
                  wish.owner(),
                  wish.range());
          mutations.submit(
              new Mutations.Order(place, caller, request.getId(), command),
              call,
              (applied, view) ->
                  ReleaseLocksReply.newBuilder()
                      .setLeft((int) applied.id())
                      .setHolding(applied.outcome().ids().get(1))
                      .build());
        });
  }

  @Override
  public void findLock(FindLockRequest request, StreamObserver<FindLockReply> observer) {
    Responses.send(
        observer,
        "FindLock",
        () -> {
          FileCalls.Ask ask = files.resolve(request.getFile());
          LockRequest wish = RequestMapper.lock(request.getLock(), request.getSession());
          FindLock query = new FindLock(ask.caller(), ask.target(), wish);
          return calls
              .read(ask.place().replica(), query::answer)
              .map(LockHandlers::found)
              .orElse(FindLockReply.getDefaultInstance());
        });
  }

  private static FindLockReply found(FindLock.Found found) {
    return FindLockReply.newBuilder()
        .setFound(true)
        .setLock(RequestMapper.lock(found.lock()))
        .setSession(found.lock().owner().session())
        .setPrincipal(found.principal())
        .build();
  }

  @Override
  public void awaitLock(AwaitLockRequest request, StreamObserver<AwaitLockReply> observer) {
    Responses.begin(observer, "AwaitLock", call -> await(request, call));
  }

  private void await(AwaitLockRequest request, Responses.Open<AwaitLockReply> call) {
    FileCalls.Ask ask = files.resolve(request.getFile());
    LockRequest wish = RequestMapper.lock(request.getLock(), request.getSession());
    FindLock query = new FindLock(ask.caller(), ask.target(), wish);
    GroupReplica replica = ask.place().replica();
    Inode file =
        calls.read(
            replica,
            view -> {
              OpenFileLeaseCalls.requireOwn(view, request.getSession(), ask.caller());
              return query.file(view);
            });
    LockWaiters waits = replica.lockWaits();
    CompletableFuture<Long> place = new CompletableFuture<>();
    LockWaiters.Wait wait =
        waits.add(
            file.namespace(),
            file.id(),
            wish,
            request.getPlace(),
            response -> {
              var _ = place.thenAccept(own -> call.send(() -> reply(response, own)));
            });
    place.complete(wait.place());
    int millis = Math.clamp(request.getWaitMillis(), 0, MAX_WAIT_MILLIS);
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(() -> waits.end(wait));
    // Also stop waiting if the call is cancelled.
    Context.current().addListener(context -> waits.end(wait), Runnable::run);
    look(replica, wait);
  }

  private void look(GroupReplica replica, LockWaiters.Wait wait) {
    try {
      calls.readApplied(
          replica,
          view -> {
            replica.lockWaits().look(wait, view);
            return true;
          });
    } catch (RuntimeException e) {
      LOG.warn("lock availability check failed; the client will retry", e);
      replica.lockWaits().end(wait);
    }
  }

  private static AwaitLockReply reply(LockWaiters.Answer response, long place) {
    return switch (response) {
      case DEADLOCK ->
          throw new RpcException(ErrorCode.DEADLOCK, "the lock's holder is waiting for a lock held by the caller");
      case CROWDED -> throw new RpcException(ErrorCode.BUSY, "too many lock waiters");
      case FREE -> AwaitLockReply.newBuilder().setFree(true).setPlace(place).build();
      case HELD -> AwaitLockReply.newBuilder().setPlace(place).build();
    };
  }
}
