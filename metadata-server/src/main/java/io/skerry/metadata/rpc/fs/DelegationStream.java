package io.skerry.metadata.rpc.fs;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.coordination.delegation.DelegationClient;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.RecallChannel;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Roles;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.DelegationBegin;
import io.skerry.proto.rpc.DelegationBegun;
import io.skerry.proto.rpc.DelegationRecall;
import io.skerry.proto.rpc.DelegationRenewal;
import io.skerry.proto.rpc.DelegationRenewed;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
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

  private final RequestResolver access;
  private final GroupCalls calls;
  private final StreamObserver<DelegateReply> responses;
  private boolean closed;
  private volatile Optional<Begun> begun = Optional.empty();

  /// The root group snapshot against which the lease was last authorized.
  private volatile Optional<RootGroupSnapshot> judged = Optional.empty();

  private record Begun(GroupReplica replica, String namespace, long lease) {
    DelegationTable table() {
      return replica.delegations();
    }
  }

  DelegationStream(
      RequestResolver access, GroupCalls calls, StreamObserver<DelegateReply> responses) {
    this.access = access;
    this.calls = calls;
    this.responses = responses;
  }

  @Override
  public void onNext(DelegateRequest message) {
    try {
      take(message);
    } catch (BlockingPolicy.Elsewhere e) {
      Runnable again = Context.current().wrap(() -> onNext(message));
      Thread.ofVirtual().name("Delegate").start(again);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void take(DelegateRequest message) {
    switch (message.getWhatCase()) {
      case BEGIN -> begin(message.getBegin());
      case RENEW -> renew(message.getRenew(), must());
      case GIVEN_BACK -> must().table().givenBack(must().lease(), message.getGivenBack());
      case WHAT_NOT_SET -> throw RequestMapper.invalid("empty delegation request");
    }
  }

  private Begun must() {
    return begun.orElseThrow(() -> RequestMapper.invalid("the delegation lease has not been started"));
  }

  private void begin(DelegationBegin message) {
    if (begun.isPresent()) {
      throw RequestMapper.invalid("the delegation lease has already been started");
    }
    RequestResolver.Place place = access.place(message.getNamespace());
    Caller caller = access.caller();
    requireSession(place.replica(), caller, message.getSession());
    requireLease(place.replica());
    judged = Optional.of(access.rows());
    DelegationClient holder =
        new DelegationClient(
            place.namespace().id(), message.getSession(), caller.sessionOwner(), this);
    OptionalLong lease = place.replica().delegations().begin(holder);
    if (lease.isEmpty()) {
      throw new RpcException(
          ErrorCode.BUSY, "cannot grant a delegation lease: too many clients, or the session already has one or is closing");
    }
    begun = Optional.of(new Begun(place.replica(), place.namespace().name(), lease.getAsLong()));
    try {
      requireSession(place.replica(), caller, message.getSession());
    } catch (RpcException e) {
      place.replica().delegations().end(lease.getAsLong());
      throw e;
    }
    send(
        DelegateReply.newBuilder()
            .setBegun(
                DelegationBegun.newBuilder()
                    .setLease(lease.getAsLong())
                    .setLeaseMillis((int) DelegationTable.LEASE.toMillis()))
            .build());
  }

  private void requireSession(GroupReplica replica, Caller caller, long session) {
    boolean own =
        calls.readApplied(
            replica,
            view ->
                view.get(Session.key(session))
                    .filter(caller::owns)
                    .filter(Session::delegations)
                    .isPresent());
    if (!own) {
      throw new RpcException(
          ErrorCode.SESSION_LOST, "session " + session + " has expired or does not have delegations enabled");
    }
  }

  /// Requires the leader lease, which guarantees that no other leader commits a change before a
  /// delegation lease starting now expires (ADR 0083).
  private static void requireLease(GroupReplica replica) {
    if (!replica.vouches()) {
      throw new RpcException(
          ErrorCode.NOT_LEADER,
          "this server does not hold the leader lease of group " + replica.group(),
          replica.leaderAddress().orElse(""));
    }
  }

  private void renew(DelegationRenewal message, Begun lease) {
    for (Delegated forgotten : message.getReturnedList()) {
      lease.table().returned(lease.lease(), forgotten.getNumber(), forgotten.getInodesList());
    }
    Caller caller = access.caller();
    Namespace now = access.rows().namespace(lease.namespace()).orElseThrow();
    new RequestResolver.Place(now, lease.replica()).require(caller, NamespaceRole.READER);
    requireSameRights(caller, lease.namespace());
    if (responses instanceof ServerCallStreamObserver<?> stream && !stream.isReady()) {
      return; // responses would accumulate for a client that is not reading
    }
    if (!lease.replica().vouches()) {
      return; // the leader lease may be valid again by the next renewal
    }
    switch (lease.table().renew(lease.lease())) {
      case RENEWED ->
          send(
              DelegateReply.newBuilder()
                  .setRenewed(DelegationRenewed.newBuilder().setClock(message.getClock()))
                  .build());
      case LATER -> LOG.debug("delegation lease not renewed: a recall is unacknowledged");
      case OVER -> over();
    }
  }

  /// Ends the stream of a client that can impersonate whenever users or roles change in the root
  /// group. Such a change modifies no inode, and the server does not know for which users the
  /// client has cached results (ADR 0124).
  private void requireSameRights(Caller caller, String namespace) {
    RootGroupSnapshot before = judged.orElseThrow();
    RootGroupSnapshot now = access.rows();
    boolean acts =
        caller.superuser()
            || before.userOf(caller.uid()).filter(it -> !it.actsFor().isEmpty()).isPresent();
    if (acts
        && !(now.sameUsers(before) && roles(now, namespace).equals(roles(before, namespace)))) {
      throw new RpcException(ErrorCode.RETRY, "user permissions have changed");
    }
    judged = Optional.of(now);
  }

  private static Optional<Roles> roles(RootGroupSnapshot rows, String namespace) {
    return rows.namespace(namespace).map(Namespace::roles);
  }

  @Override
  public void recall(long number, List<Long> inodes) {
    send(
        DelegateReply.newBuilder()
            .setRecall(DelegationRecall.newBuilder().setNumber(number).addAllInodes(inodes))
            .build());
  }

  @Override
  public void over() {
    fail(new RpcException(ErrorCode.RETRY, "the delegation lease has expired"));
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
    begun.ifPresent(it -> it.table().end(it.lease()));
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
