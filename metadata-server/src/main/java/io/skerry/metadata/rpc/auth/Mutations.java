package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.SelfInvalidatedName;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SelfInvalidationInfo;
import io.skerry.proto.types.NamespaceRole;
import java.time.InstantSource;
import java.util.Optional;

/// Submits client commands under their session's request number (P8) and renews the session's
/// lease.
public final class Mutations {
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
      GroupReplica replica, Caller caller, RequestId id, ClientCommand command) {
    TokenScopeCheck.requirePermitted(replica, command);
    RequestKey request = RequestMapper.request(id);
    GroupCalls.Applied applied =
        calls.submit(
            replica,
            new Submission(
                caller, Optional.of(request), command, applySelfInvalidation(replica, caller, id)));
    var _ = leases(replica).renew(request.session());
    return applied;
  }

  /// Submits a command without blocking and responds once it is applied.
  public <R> void submit(
      Mutation mutation, Responses.PendingCall<R> call, GroupCalls.ReplyBuilder<R> reply) {
    TokenScopeCheck.requirePermitted(mutation.replica(), mutation.command());
    if (mutation.command().properties().effect().needsWriteAccess()) {
      mutation.location().requireRoleOrShare(mutation.caller(), NamespaceRole.WRITER);
    }
    RequestKey request =
        RequestMapper.request(mutation.id())
            .inNamespace(mutation.location().namespace().id(), mutation.id().getMirrorFence());
    calls.submit(
        mutation.replica(),
        new Submission(
            mutation.caller(),
            Optional.of(request),
            mutation.command(),
            applySelfInvalidation(mutation.replica(), mutation.caller(), mutation.id())),
        call,
        (applied, view) -> {
          var _ = leases(mutation.replica()).renew(request.session());
          return reply.build(applied, view);
        });
  }

  /// Releases the delegations that the client returned with this request, and returns the name that
  /// it has already invalidated in its own cache.
  private static Optional<SelfInvalidatedName> applySelfInvalidation(
      GroupReplica replica, Caller caller, RequestId id) {
    SelfInvalidationInfo invalidation = id.getSelfInvalidation();
    long lease = invalidation.getDelegationLease();
    if (lease == 0 || !replica.delegations().isOwnedBy(lease, caller.sessionOwner())) {
      return Optional.empty();
    }
    for (DelegationInfo delegation : invalidation.getReleasedList()) {
      replica
          .delegations()
          .release(lease, delegation.getSequence(), delegation.getInvalidationKeysList());
    }
    return invalidation.getDirectory() == 0
        ? Optional.empty()
        : Optional.of(
            new SelfInvalidatedName(
                lease,
                RequestMapper.inode(invalidation.getDirectory()),
                RequestMapper.name(invalidation.getName())));
  }

  /// A client's command on a namespace.
  public record Mutation(
      RequestResolver.Location location, Caller caller, RequestId id, ClientCommand command) {
    GroupReplica replica() {
      return location.replica();
    }
  }

  /// Submits a command that needs no session, without deduplication.
  public GroupCalls.Applied submitWithoutSession(
      GroupReplica replica, Caller caller, Command command) {
    return calls.submit(replica, new Submission(caller, Optional.empty(), command));
  }

  public SessionLeases leases(GroupReplica replica) {
    return leases.of(replica);
  }

  public long nowMillis() {
    return clock.millis();
  }

  public long nowNanos() {
    return EpochNanos.now(clock);
  }
}
