package io.skerry.metadata.rpc.fs;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.coordination.delegation.DelegationClient;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.RecallChannel;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.CallerGrants;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.DelegationRecall;
import io.skerry.proto.rpc.DelegationRenewal;
import io.skerry.proto.rpc.DelegationRenewed;
import io.skerry.proto.rpc.DelegationStart;
import io.skerry.proto.rpc.DelegationStarted;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.transport.limit.CallAccount;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Server side of one client's delegation stream: starts and renews its lease and delivers recalls.
/// Client messages arrive sequentially, while recalls may be sent from any thread. Every renewal
/// authenticates and authorizes the caller again.
final class DelegationStream implements StreamObserver<DelegateRequest>, RecallChannel {
  private static final Logger LOG = LoggerFactory.getLogger(DelegationStream.class);

  /// Estimated heap cost of a message that waits on a virtual thread.
  private static final int THREAD_BYTES = 8 << 10;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final StreamObserver<DelegateReply> responses;
  private boolean closed;
  private volatile Optional<ActiveLease> activeLease = Optional.empty();

  /// The root group snapshot against which the lease was last authorized.
  private volatile Optional<RootGroupSnapshot> authorizedSnapshot = Optional.empty();

  private CallerGrants authorizedGrants = CallerGrants.CHECKED;

  private record ActiveLease(GroupReplica replica, Namespace namespace, long lease) {
    DelegationTable table() {
      return replica.delegations();
    }
  }

  DelegationStream(
      RequestResolver resolver, GroupCalls calls, StreamObserver<DelegateReply> responses) {
    this.resolver = resolver;
    this.calls = calls;
    this.responses = responses;
  }

  @Override
  public void onNext(DelegateRequest message) {
    try {
      handle(message);
    } catch (BlockingPolicy.RestartException e) {
      Runnable restart = Context.current().wrap(() -> onNext(message));
      Runnable releaseRequest = CallAccount.current().retainRequest();
      Runnable releaseThread = CallAccount.current().retain(THREAD_BYTES);
      Thread.ofVirtual()
          .name("Delegate")
          .start(() -> {
            restart.run();
            releaseRequest.run();
            releaseThread.run();
          });
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void handle(DelegateRequest message) {
    switch (message.getKindCase()) {
      case START -> begin(message.getStart());
      case RENEW -> renew(message.getRenew(), requireActiveLease());
      case RECALL_ACK ->
          requireActiveLease()
              .table()
              .acknowledgeRecall(requireActiveLease().lease(), message.getRecallAck());
      case KIND_NOT_SET -> throw RpcException.invalid("empty delegation request");
    }
  }

  private ActiveLease requireActiveLease() {
    return activeLease.orElseThrow(
        () -> RpcException.invalid("the delegation lease has not been started"));
  }

  private void begin(DelegationStart message) {
    if (activeLease.isPresent()) {
      throw RpcException.invalid("the delegation lease has already been started");
    }
    RequestResolver.Location location = resolver.locateFiles(message.getNamespace());
    Caller caller = resolver.caller(location);
    requireSession(location.replica(), caller, message.getSession());
    requireLeaderLease(location.replica());
    authorizedSnapshot = Optional.of(resolver.snapshot());
    authorizedGrants = caller.grants();
    DelegationClient holder =
        new DelegationClient(
            location.namespace().id(), message.getSession(), caller.sessionOwner(), this);
    OptionalLong lease = location.replica().delegations().startLease(holder);
    if (lease.isEmpty()) {
      throw new RpcException(
          ErrorCode.BUSY,
          "cannot grant a delegation lease: too many clients, or the session already has one or is"
              + " closing");
    }
    activeLease =
        Optional.of(new ActiveLease(location.replica(), location.namespace(), lease.getAsLong()));
    try {
      requireSession(location.replica(), caller, message.getSession());
    } catch (RpcException e) {
      location.replica().delegations().endLease(lease.getAsLong());
      throw e;
    }
    send(
        DelegateReply.newBuilder()
            .setStarted(
                DelegationStarted.newBuilder()
                    .setLease(lease.getAsLong())
                    .setLeaseMillis((int) DelegationTable.LEASE.toMillis()))
            .build());
  }

  private void requireSession(GroupReplica replica, Caller caller, long session) {
    boolean valid =
        calls.readApplied(
            replica,
            view ->
                view.get(Session.key(session))
                    .filter(caller::owns)
                    .filter(Session::delegations)
                    .isPresent());
    if (!valid) {
      throw new RpcException(
          ErrorCode.SESSION_LOST,
          "session " + session + " has expired or does not have delegations enabled");
    }
  }

  /// Requires the leader lease, which guarantees that no other leader commits a change before a
  /// delegation lease starting now expires (ADR 0003).
  private static void requireLeaderLease(GroupReplica replica) {
    if (!replica.canDelegate()) {
      throw new RpcException(
          ErrorCode.NOT_LEADER,
          "this server does not hold the leader lease of group " + replica.group(),
          replica.leaderAddress().orElse(""));
    }
  }

  private void renew(DelegationRenewal message, ActiveLease lease) {
    for (DelegationInfo returned : message.getReleasedList()) {
      lease
          .table()
          .release(lease.lease(), returned.getSequence(), returned.getInvalidationKeysList());
    }
    Caller caller = resolver.caller();
    Namespace current =
        resolver
            .snapshot()
            .namespace(lease.namespace().name())
            .filter(it -> it.id() == lease.namespace().id())
            .orElseThrow(RpcException::namespaceDeleted);
    var location = new RequestResolver.Location(current, lease.replica(), List.of());
    caller = resolver.admit(caller, location);
    location.requireRoleOrShare(caller, NamespaceRole.READER);
    if (!caller.grants().equals(authorizedGrants)) {
      throw RpcException.retry("the user's shares have changed");
    }
    requireUnchangedPermissions(caller, current.name());
    if (responses instanceof ServerCallStreamObserver<?> stream && !stream.isReady()) {
      return; // responses would accumulate for a client that is not reading
    }
    if (!lease.replica().canDelegate()) {
      return; // the leader lease may be valid again by the next renewal
    }
    switch (lease.table().renew(lease.lease())) {
      case RENEWED ->
          send(
              DelegateReply.newBuilder()
                  .setRenewed(DelegationRenewed.newBuilder().setClock(message.getClock()))
                  .build());
      case RECALL_PENDING -> LOG.debug("delegation lease not renewed: a recall is unacknowledged");
      case EXPIRED -> onLeaseEnded();
    }
  }

  /// Ends the stream of a client that can impersonate whenever users or roles change in the root
  /// group. Such a change modifies no inode, and the server does not know for which users the
  /// client has cached results (ADR 0012).
  private void requireUnchangedPermissions(Caller caller, String namespace) {
    RootGroupSnapshot before = authorizedSnapshot.orElseThrow();
    RootGroupSnapshot current = resolver.snapshot();
    boolean canImpersonate =
        caller.isAdministrator()
            || before
                .accounts()
                .userByUid(caller.uid())
                .filter(it -> !it.impersonatedUids().isEmpty())
                .isPresent();
    if (canImpersonate
        && !(current.accounts().hasSameUsers(before.accounts())
            && roles(current, namespace).equals(roles(before, namespace)))) {
      throw RpcException.retry("user permissions have changed");
    }
    authorizedSnapshot = Optional.of(current);
  }

  private static Optional<Roles> roles(RootGroupSnapshot rows, String namespace) {
    return rows.namespace(namespace).map(Namespace::roles);
  }

  @Override
  public void recall(long number, List<Long> inodes) {
    send(
        DelegateReply.newBuilder()
            .setRecall(
                DelegationRecall.newBuilder().setSequence(number).addAllInvalidationKeys(inodes))
            .build());
  }

  @Override
  public void onLeaseEnded() {
    fail(RpcException.retry("the delegation lease has expired"));
  }

  /// The lease stays in force after a disconnect, because the client may use its cache until it
  /// expires.
  @Override
  public synchronized void onError(Throwable cause) {
    closed = true;
  }

  /// Ends the lease: a client completes the stream only after clearing its cache.
  @Override
  public void onCompleted() {
    activeLease.ifPresent(it -> it.table().endLease(it.lease()));
    close(Optional.empty());
  }

  private synchronized void send(DelegateReply message) {
    if (closed) {
      return;
    }
    try {
      responses.onNext(message);
    } catch (StatusRuntimeException | IllegalStateException e) {
      LOG.debug("delegation client disconnected", e);
      closed = true;
    }
  }

  private void fail(RuntimeException failure) {
    close(Optional.of(failure));
  }

  private synchronized void close(Optional<RuntimeException> failure) {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (failure.isPresent()) {
        responses.onError(Responses.translate(failure.get(), "Delegate"));
      } else {
        responses.onCompleted();
      }
    } catch (StatusRuntimeException | IllegalStateException e) {
      LOG.debug("delegation client disconnected", e);
    }
  }
}
