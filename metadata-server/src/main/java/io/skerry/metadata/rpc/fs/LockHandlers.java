package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.FindLock;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.AcquireLockReply;
import io.skerry.proto.rpc.AcquireLockRequest;
import io.skerry.proto.rpc.AwaitLockReply;
import io.skerry.proto.rpc.AwaitLockRequest;
import io.skerry.proto.rpc.FindLockReply;
import io.skerry.proto.rpc.FindLockRequest;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.ReleaseLocksReply;
import io.skerry.proto.rpc.ReleaseLocksRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// gRPC handlers for advisory locks. Waiting for a lock does not occupy a thread.
public final class LockHandlers implements BindableService {
  private static final Logger LOG = LoggerFactory.getLogger(LockHandlers.class);

  /// Shorter than the client's per-attempt timeout, so that the client can tell a contended lock
  /// from a hung leader.
  private static final int MAX_WAIT_MILLIS = 2_000;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final FileCalls files;

  public LockHandlers(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.files = new FileCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(LockServiceGrpc.getServiceDescriptor())
        .async(LockServiceGrpc.getAcquireLockMethod(), this::acquireLock)
        .async(LockServiceGrpc.getReleaseLocksMethod(), this::releaseLocks)
        .unary(LockServiceGrpc.getFindLockMethod(), this::findLock)
        .async(LockServiceGrpc.getAwaitLockMethod(), this::await)
        .build();
  }

  private void acquireLock(
      AcquireLockRequest request, Responses.PendingCall<AcquireLockReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    LockRequest lockRequest = RequestMapper.lock(request.getLock(), request.getId().getSession());
    files.submit(
        resolved,
        request.getId(),
        new AcquireLock(resolved.caller(), resolved.target(), lockRequest),
        call,
        (applied, view) ->
            AcquireLockReply.newBuilder()
                .setInode(applied.id())
                .setFence(applied.outcome().ids().get(1))
                .setFencingToken(applied.outcome().ids().get(2))
                .build());
  }

  private void releaseLocks(
      ReleaseLocksRequest request, Responses.PendingCall<ReleaseLocksReply> call) {
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    LockRequest lockRequest = RequestMapper.lock(request.getLock(), request.getId().getSession());
    ReleaseLocks command =
        new ReleaseLocks(
            caller,
            location.namespace().id(),
            RequestMapper.inode(request.getInode()),
            lockRequest.owner(),
            lockRequest.range());
    mutations.submit(
        new Mutations.Mutation(location, caller, request.getId(), command),
        call,
        (applied, view) ->
            ReleaseLocksReply.newBuilder()
                .setRemaining((int) applied.id())
                .setFencingToken(applied.outcome().ids().get(1))
                .build());
  }

  private FindLockReply findLock(FindLockRequest request) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    LockRequest lockRequest = RequestMapper.lock(request.getLock(), request.getSession());
    FindLock query = new FindLock(resolved.caller(), resolved.target(), lockRequest);
    return calls
        .read(resolved.location().replica(), query::execute)
        .map(LockHandlers::toProto)
        .orElse(FindLockReply.getDefaultInstance());
  }

  private static FindLockReply toProto(FindLock.Conflict found) {
    return FindLockReply.newBuilder()
        .setFound(true)
        .setLock(RequestMapper.lock(found.lock()))
        .setSession(found.lock().owner().session())
        .setPrincipal(found.principal())
        .build();
  }

  private void await(AwaitLockRequest request, Responses.PendingCall<AwaitLockReply> call) {
    FileCalls.ResolvedFile resolved = files.resolve(request.getFile());
    LockRequest lockRequest = RequestMapper.lock(request.getLock(), request.getSession());
    FindLock query = new FindLock(resolved.caller(), resolved.target(), lockRequest);
    GroupReplica replica = resolved.location().replica();
    Inode file =
        calls.read(
            replica,
            view -> {
              OpenFileLeaseCalls.requireOwnSession(view, request.getSession(), resolved.caller());
              return query.file(view);
            });
    LockWaiters waiters = replica.lockWaiters();
    CompletableFuture<Long> queuePosition = new CompletableFuture<>();
    LockWaiters.Wait waiter =
        waiters.add(
            file.namespace(),
            file.id(),
            lockRequest,
            request.getQueuePosition(),
            response -> {
              var _ =
                  queuePosition.thenAccept(position -> call.send(() -> reply(response, position)));
            });
    queuePosition.complete(waiter.position());
    int millis = Math.clamp(request.getWaitMillis(), 0, MAX_WAIT_MILLIS);
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS)
        .execute(() -> waiters.cancel(waiter));
    // Also stop waiting if the call is cancelled.
    Context.current().addListener(context -> waiters.cancel(waiter), Runnable::run);
    checkAvailability(replica, waiter);
  }

  private void checkAvailability(GroupReplica replica, LockWaiters.Wait waiter) {
    try {
      calls.readApplied(
          replica,
          view -> {
            replica.lockWaiters().check(waiter, view);
            return true;
          });
    } catch (RuntimeException e) {
      LOG.warn("lock availability check failed; the client will retry", e);
      replica.lockWaiters().cancel(waiter);
    }
  }

  private static AwaitLockReply reply(LockWaiters.Result response, long queuePosition) {
    return switch (response) {
      case DEADLOCK ->
          throw new RpcException(
              ErrorCode.DEADLOCK, "the lock's holder is waiting for a lock held by the caller");
      case QUEUE_FULL -> throw new RpcException(ErrorCode.BUSY, "too many lock waiters");
      case FREE ->
          AwaitLockReply.newBuilder().setAvailable(true).setQueuePosition(queuePosition).build();
      case HELD -> AwaitLockReply.newBuilder().setQueuePosition(queuePosition).build();
    };
  }
}
