package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.SelfInvalidatedName;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.Foreseen;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.NamespaceRole;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// Submits client commands under their session's request number (P8) and renews the session's
/// lease.
public final class Mutations {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final GroupCalls calls;
  private final PerGroup<SessionLeases> leases;
  private final InstantSource clock;

  public Mutations(GroupCalls calls, PerGroup<SessionLeases> leases, InstantSource clock) {
    this.calls = calls;
    this.leases = leases;
    this.clock = clock;
  }

  /// Submits a command and blocks until it is applied.
  ///
  /// @throws RpcException if the command is rejected
  public GroupCalls.Applied submit(
      GroupReplica replica, Caller caller, RequestId id, Command command) {
    TokenScopeCheck.requirePermitted(replica, command);
    RequestKey request = RequestMapper.request(id);
    GroupCalls.Applied applied =
        calls.submit(
            replica,
            new Submission(caller, Optional.of(request), command, foreseen(replica, caller, id)));
    var _ = leases(replica).renew(request.session());
    return applied;
  }

  /// Submits a command without blocking and responds once it is applied.
  public <R> void submit(Order order, Responses.Open<R> call, GroupCalls.Reply<R> reply) {
    TokenScopeCheck.requirePermitted(order.replica(), order.command());
    if (!TokenScopeCheck.harmless(order.command())) {
      order.place().require(order.caller(), NamespaceRole.WRITER);
    }
    RequestKey request = RequestMapper.request(order.id());
    calls.submit(
        order.replica(),
        new Submission(
            order.caller(),
            Optional.of(request),
            order.command(),
            foreseen(order.replica(), order.caller(), order.id())),
        call,
        (applied, view) -> {
          var _ = leases(order.replica()).renew(request.session());
          return reply.make(applied, view);
        });
  }

  /// Releases the delegations that the client returned with this request, and returns the name that
  /// it has already invalidated in its own cache.
  private static Optional<SelfInvalidatedName> foreseen(
      GroupReplica replica, Caller caller, RequestId id) {
    Foreseen told = id.getForeseen();
    long lease = told.getDelegationLease();
    if (lease == 0 || !replica.delegations().owned(lease, caller.sessionOwner())) {
      return Optional.empty();
    }
    for (Delegated one : told.getReturnedList()) {
      replica.delegations().returned(lease, one.getNumber(), one.getInodesList());
    }
    return told.getDirectory() == 0
        ? Optional.empty()
        : Optional.of(
            new SelfInvalidatedName(
                lease,
                RequestMapper.inode(told.getDirectory()),
                RequestMapper.name(told.getName())));
  }

  /// A client's command on a namespace.
  public record Order(RequestResolver.Place place, Caller caller, RequestId id, Command command) {
    GroupReplica replica() {
      return place.replica();
    }
  }

  /// Submits a command that needs no session, without deduplication.
  public GroupCalls.Applied submitFree(GroupReplica replica, Caller caller, Command command) {
    return calls.submit(replica, new Submission(caller, Optional.empty(), command));
  }

  public SessionLeases leases(GroupReplica replica) {
    return leases.of(replica);
  }

  public long nowMillis() {
    return clock.millis();
  }

  public long nowNanos() {
    Instant now = clock.instant();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }
}
