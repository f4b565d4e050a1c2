package io.skerry.metadata.rpc.fs;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.command.session.RecordUncommittedWrites;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.CloseForWriteRequest;
import io.skerry.proto.rpc.EndSessionRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.ReleaseAllocationsRequest;
import io.skerry.proto.rpc.RenewSessionReply;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.UncommittedReplicaSet;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.transport.auth.Requester;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// gRPC handlers for client sessions and their leases. A renewal writes to the Raft log only when
/// the set of placement groups whose leaving members must wait for the session changes.
public final class SessionHandlers implements BindableService {
  private static final int MAX_CLOSED = 1_000;
  private static final int MAX_RELEASED = 1_000;
  private static final int MAX_UNCOMMITTED = 4_096;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final WriteDelegationCalls writeDelegations;

  /// Principals with an [RecordUncommittedWrites] command in flight. Limited to one each, because
  /// these commands bypass admission control.
  private final Set<String> pendingUpdates = ConcurrentHashMap.newKeySet();

  private final OpenFileLeaseCalls openFileLeases;
  private final WriteGrantCalls writeGrants;
  private final Peers peers;

  public SessionHandlers(HandlerDependencies shared, Peers peers) {
    this.openFileLeases = new OpenFileLeaseCalls(shared);
    this.writeGrants = new WriteGrantCalls(shared);
    this.peers = peers;
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.writeDelegations = new WriteDelegationCalls(shared);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(SessionServiceGrpc.getServiceDescriptor())
            .unary(SessionServiceGrpc.getOpenSessionMethod(), this::openSession)
            .unary(SessionServiceGrpc.getRenewSessionMethod(), this::renew)
            .include(openFileLeases::bindTo)
            .unary(SessionServiceGrpc.getRenewWriteGrantsMethod(), writeGrants::renew)
            .async(SessionServiceGrpc.getCloseForWriteMethod(), this::close)
            .async(SessionServiceGrpc.getReleaseAllocationsMethod(), this::release)
            .unary(SessionServiceGrpc.getRenewWriteDelegationMethod(), writeDelegations::renew)
            .unary(SessionServiceGrpc.getReturnWriteDelegationMethod(), writeDelegations::end)
            .unary(SessionServiceGrpc.getEndSessionMethod(), this::endSession)
            .stream(
                SessionServiceGrpc.getDelegateMethod(),
                responses -> new DelegationStream(resolver, calls, responses))
            .build();
  }

  private OpenSessionReply openSession(OpenSessionRequest request) {
    GroupReplica replica = replica(request);
    Caller caller = resolver.caller();
    BlockingPolicy.requireBlockingThread();
    if (!mutations.leases(replica).admit(Caller.principalOf(caller.sessionOwner()))) {
      throw new RpcException(ErrorCode.BUSY, "this user has too many sessions; close some clients");
    }
    GroupCalls.Applied applied =
        mutations.submitWithoutSession(
            replica,
            caller,
            new OpenSession(
                caller,
                mutations.nowMillis(),
                request.getDelegations(),
                Requester.CURRENT.get().client()));
    var _ = mutations.leases(replica).renew(applied.id());

    return OpenSessionReply.newBuilder()
        .setSession(applied.id())
        .setGroup(replica.group())
        .setLeaseMillis(mutations.leases(replica).leaseMillis())
        .setServers(AdvertisedServers.serverList(peers))
        .build();
  }

  private GroupReplica replica(OpenSessionRequest request) {
    if (request.getGroup() != 0) {
      if (CurrentCall.identity().role() != Role.WORKER) {
        throw RpcException.invalid(
            "only workers can open a session by metadata group; specify a namespace");
      }
      return resolver.leader(request.getGroup());
    }
    return request.getNamespace().isEmpty()
        ? resolver.root()
        : resolver.locateFiles(request.getNamespace()).replica();
  }

  private RenewSessionReply renew(RenewSessionRequest request) {
    GroupReplica replica = resolver.leader(request.getGroup());
    Caller caller = resolver.caller();
    long id = request.getSession();
    Session before = ownSession(replica, caller, id);
    boolean idle = request.getIdle() && SessionLeases.canIdle(before);
    SessionLeases leases = mutations.leases(replica);
    if (!(idle ? leases.renewIdle(id) : leases.renew(id))) {
      throw leases.isResumable(id)
          ? new RpcException(ErrorCode.RETRY, "the session's expired locks are being released")
          : sessionLost(id);
    }
    Session session = ownSession(replica, caller, id); // locks may have expired just before
    updateAwaitingGroups(replica, caller, session, request.getUncommittedList());
    return RenewSessionReply.newBuilder()
        .setLeaseMillis(leases.leaseMillis())
        .setIdleMillis(idle ? leases.idleRenewalMillis() : 0)
        .setFencedThrough(session.fencedThrough())
        .build();
  }

  private Session ownSession(GroupReplica replica, Caller caller, long id) {
    return calls
        .readApplied(replica, view -> view.get(Session.key(id)))
        .filter(caller::owns)
        .orElseThrow(() -> sessionLost(id));
  }

  private static RpcException sessionLost(long id) {
    return new RpcException(
        ErrorCode.SESSION_LOST, "session " + id + " has expired, or was closed or evicted");
  }

  /// Asynchronously records the placement groups in which the session's uncommitted chunks rely on
  /// a leaving member, or delay a relocation. If the command fails, the next renewal submits it
  /// again.
  private void updateAwaitingGroups(
      GroupReplica replica,
      Caller caller,
      Session session,
      List<UncommittedReplicaSet> uncommitted) {
    RootGroupSnapshot rows = resolver.snapshot();
    List<Integer> groups =
        uncommitted.stream()
            .limit(MAX_UNCOMMITTED)
            .filter(replicas -> reliesOnLeaving(rows, replicas) || isMisplaced(rows, replicas))
            .map(UncommittedReplicaSet::getPg)
            .distinct()
            .sorted()
            .toList();
    if (!groups.equals(session.blockedGroups()) && pendingUpdates.add(caller.principal())) {
      RecordUncommittedWrites command = new RecordUncommittedWrites(caller, session.id(), groups);
      var _ =
          replica
              .submit(new Submission(caller, Optional.empty(), command))
              .whenComplete((_, _) -> pendingUpdates.remove(caller.principal()));
    }
  }

  private static boolean isMisplaced(RootGroupSnapshot rows, UncommittedReplicaSet replicas) {
    return rows.namespace(replicas.getNamespace())
        .filter(it -> it.isRelocating())
        .flatMap(it ->
            rows.topology()
                .placementGroup(replicas.getPg())
                .filter(pg -> !Relocations.suits(pg, it)))
        .isPresent();
  }

  private static boolean reliesOnLeaving(RootGroupSnapshot rows, UncommittedReplicaSet replicas) {
    return rows.topology()
        .placementGroup(replicas.getPg())
        .filter(group ->
            group.reliesOnLeaving(members -> {
              SiteReplicas stored =
                  rows.topology()
                      .sitesOf(members.stream().filter(replicas.getNodesList()::contains).toList());
              return stored.replicaSites().size() >= replicas.getMinReplicas()
                  && stored.names().size() >= replicas.getMinSites();
            }))
        .isPresent();
  }

  private void close(CloseForWriteRequest request, Responses.PendingCall<MutationReply> call) {
    if (request.getInodesCount() > MAX_CLOSED) {
      throw RpcException.invalid("a request can close at most " + MAX_CLOSED + " files");
    }
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    CloseForWrite command =
        new CloseForWrite(
            caller,
            request.getId().getSession(),
            location.namespace().id(),
            request.getInodesList().stream().map(RequestMapper::inode).toList());
    submit(new Mutations.Mutation(location, caller, request.getId(), command), call);
  }

  private void release(
      ReleaseAllocationsRequest request, Responses.PendingCall<MutationReply> call) {
    if (Math.max(request.getChunksCount(), request.getKeysCount()) > MAX_RELEASED) {
      throw RpcException.invalid(
          "a request can release at most " + MAX_RELEASED + " chunks and the same number of keys");
    }
    RequestResolver.Location location = resolver.locateFiles(request.getNamespace());
    Caller caller = resolver.caller(location);
    ReleaseAllocations command =
        new ReleaseAllocations(
            mutations.nowMillis(),
            caller,
            request.getId().getSession(),
            location.namespace().id(),
            request.getChunksList().stream().map(RequestMapper::chunk).toList(),
            request.getKeysList());
    submit(new Mutations.Mutation(location, caller, request.getId(), command), call);
  }

  private void submit(Mutations.Mutation mutation, Responses.PendingCall<MutationReply> call) {
    mutations.submit(mutation, call, (applied, view) -> applied.toReply());
  }

  private MutationReply endSession(EndSessionRequest request) {
    GroupReplica replica = resolver.leader(request.getGroup());
    Caller caller = resolver.caller();
    GroupCalls.Applied applied;
    do {
      applied =
          mutations.submitWithoutSession(
              replica, caller, new EndSession(caller, request.getSession(), mutations.nowMillis()));
    } while (applied.id() != 0 && GroupCalls.timeoutMillis() > 0);
    return applied.toReply();
  }
}
