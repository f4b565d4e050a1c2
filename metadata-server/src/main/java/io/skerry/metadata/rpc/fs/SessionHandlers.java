package io.skerry.metadata.rpc.fs;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.command.session.AwaitSession;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.group.RootRows;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.Answers;
import io.skerry.metadata.rpc.Failure;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.MayWait;
import io.skerry.metadata.rpc.Translation;
import io.skerry.metadata.rpc.Voters;
import io.skerry.metadata.rpc.auth.Access;
import io.skerry.metadata.rpc.auth.Grants;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.CloseForWriteRequest;
import io.skerry.proto.rpc.DelegateReply;
import io.skerry.proto.rpc.DelegateRequest;
import io.skerry.proto.rpc.EndSessionRequest;
import io.skerry.proto.rpc.HoldChunksReply;
import io.skerry.proto.rpc.HoldChunksRequest;
import io.skerry.proto.rpc.HoldFilesReply;
import io.skerry.proto.rpc.HoldFilesRequest;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.rpc.OpenSessionReply;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.ReleaseAllocationsRequest;
import io.skerry.proto.rpc.RenewSessionReply;
import io.skerry.proto.rpc.RenewSessionRequest;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.UncommittedCopies;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Leases of clients over the wire. Renewing writes nothing, but for when members of placement
/// groups begin or cease to wait for the session.
public final class SessionHandlers extends SessionServiceGrpc.SessionServiceImplBase {
  private static final int CLOSED_MAX = 1_000;
  private static final int RELEASED_MAX = 1_000;
  private static final int UNCOMMITTED_MAX = 4_096;

  private final Access access;
  private final GroupCalls calls;
  private final Mutations mutations;

  /// Whose AwaitSession is under way. One each: no call keeps a place for it.
  private final Set<String> noting = ConcurrentHashMap.newKeySet();

  private final HoldCalls holds;
  private final Peers peers;

  /// @param keys and grants for those who read what is gone
  public SessionHandlers(
      Access access,
      GroupCalls calls,
      Mutations mutations,
      Peers peers,
      KeyRing keys,
      Grants grants) {
    this.holds = new HoldCalls(access, calls, keys, grants);
    this.peers = peers;
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
  }

  @Override
  public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionReply> observer) {
    Answers.send(
        observer,
        "OpenSession",
        () -> {
          GroupReplica replica = replica(request);
          Caller caller = access.caller();
          MayWait.here();
          if (!mutations.leases(replica).admit(caller.principal())) {
            throw new Failure(
                ErrorCode.BUSY, "this user has too many sessions; close some clients");
          }
          GroupCalls.Applied applied =
              mutations.submitFree(
                  replica,
                  caller,
                  new OpenSession(caller, mutations.nowMillis(), request.getDelegations()));
          var _ = mutations.leases(replica).renew(applied.id());
          mutations
              .leases(replica)
              .bearWith(applied.id(), Duration.ofMillis(request.getPatienceMillis()));
          return OpenSessionReply.newBuilder()
              .setSession(applied.id())
              .setGroup(replica.group())
              .setLeaseMillis(mutations.leases(replica).leaseMillis())
              .setServers(Voters.serverList(peers))
              .build();
        });
  }

  private GroupReplica replica(OpenSessionRequest request) {
    if (request.getGroup() != 0) {
      if (Access.identity().role() != Role.WORKER) {
        throw Translation.invalid("a session is opened for a namespace, or for group 0");
      }
      return access.leader(request.getGroup());
    }
    return request.getNamespace().isEmpty()
        ? access.root()
        : access.place(request.getNamespace()).replica();
  }

  @Override
  public void renewSession(
      RenewSessionRequest request, StreamObserver<RenewSessionReply> observer) {
    Answers.send(observer, "RenewSession", () -> renew(request));
  }

  private RenewSessionReply renew(RenewSessionRequest request) {
    GroupReplica replica = access.leader(request.getGroup());
    Caller caller = access.caller();
    long id = request.getSession();
    Optional<Session> own =
        calls.readApplied(replica, view -> view.get(Session.key(id))).filter(caller::owns);
    boolean rests = request.getIdle() && own.filter(SessionLeases::mayRest).isPresent();
    SessionLeases leases = mutations.leases(replica);
    if (own.isEmpty() || !(rests ? leases.rest(id) : leases.renew(id))) {
      throw new Failure(ErrorCode.SESSION_LOST, "session " + id + " has ended");
    }
    leases.bearWith(id, Duration.ofMillis(request.getPatienceMillis()));
    noteAwaited(replica, caller, own.get(), request.getUncommittedList());
    return RenewSessionReply.newBuilder()
        .setLeaseMillis(leases.leaseMillis())
        .setRestMillis(rests ? leases.restMillis() : 0)
        .build();
  }

  /// The renewal does not depend on the command: if that fails, the next one finds the row as it
  /// was.
  private void noteAwaited(
      GroupReplica replica, Caller caller, Session session, List<UncommittedCopies> uncommitted) {
    RootRows rows = access.rows();
    List<Integer> groups =
        uncommitted.stream()
            .limit(UNCOMMITTED_MAX)
            .filter(copies -> reliesOnLeaving(rows, copies))
            .map(UncommittedCopies::getPg)
            .distinct()
            .sorted()
            .toList();
    if (!groups.equals(session.awaitedIn()) && noting.add(caller.principal())) {
      AwaitSession command = new AwaitSession(caller, session.id(), groups);
      var _ =
          replica
              .submit(new Submission(caller, Optional.empty(), command))
              .whenComplete((_, _) -> noting.remove(caller.principal()));
    }
  }

  private static boolean reliesOnLeaving(RootRows rows, UncommittedCopies copies) {
    return rows.placementGroup(copies.getPg())
        .filter(group -> group.reliesOnLeaving(copies.getNodesList(), copies.getMinCopies()))
        .isPresent();
  }

  @Override
  public void holdFiles(HoldFilesRequest request, StreamObserver<HoldFilesReply> observer) {
    Answers.send(observer, "HoldFiles", () -> holds.files(request));
  }

  @Override
  public void holdChunks(HoldChunksRequest request, StreamObserver<HoldChunksReply> observer) {
    Answers.send(observer, "HoldChunks", () -> holds.chunks(request));
  }

  @Override
  public void closeForWrite(CloseForWriteRequest request, StreamObserver<MutationReply> observer) {
    Answers.begin(observer, "CloseForWrite", call -> close(request, call));
  }

  private void close(CloseForWriteRequest request, Answers.Open<MutationReply> call) {
    if (request.getInodesCount() > CLOSED_MAX) {
      throw Translation.invalid("at most " + CLOSED_MAX + " files at once");
    }
    Access.Place place = access.place(request.getNamespace());
    Caller caller = access.caller();
    CloseForWrite command =
        new CloseForWrite(
            caller,
            request.getId().getSession(),
            place.namespace().id(),
            request.getInodesList().stream().map(Translation::inode).toList());
    submit(new Mutations.Order(place, caller, request.getId(), command), call);
  }

  @Override
  public void releaseAllocations(
      ReleaseAllocationsRequest request, StreamObserver<MutationReply> observer) {
    Answers.begin(observer, "ReleaseAllocations", call -> release(request, call));
  }

  private void release(ReleaseAllocationsRequest request, Answers.Open<MutationReply> call) {
    if (Math.max(request.getChunksCount(), request.getKeysCount()) > RELEASED_MAX) {
      throw Translation.invalid("at most " + RELEASED_MAX + " chunks and as many keys at once");
    }
    Access.Place place = access.place(request.getNamespace());
    Caller caller = access.caller();
    ReleaseAllocations command =
        new ReleaseAllocations(
            mutations.nowMillis(),
            caller,
            request.getId().getSession(),
            place.namespace().id(),
            request.getChunksList().stream().map(Translation::chunk).toList(),
            request.getKeysList());
    submit(new Mutations.Order(place, caller, request.getId(), command), call);
  }

  private void submit(Mutations.Order order, Answers.Open<MutationReply> call) {
    mutations.submit(
        order,
        call,
        (applied, view) -> MutationReply.newBuilder().setIndex(applied.index()).build());
  }

  @Override
  public StreamObserver<DelegateRequest> delegate(StreamObserver<DelegateReply> observer) {
    return new DelegationStream(access, calls, observer);
  }

  @Override
  public void endSession(EndSessionRequest request, StreamObserver<MutationReply> observer) {
    Answers.send(
        observer,
        "EndSession",
        () -> {
          GroupReplica replica = access.leader(request.getGroup());
          Caller caller = access.caller();
          GroupCalls.Applied applied;
          do {
            applied =
                mutations.submitFree(
                    replica,
                    caller,
                    new EndSession(caller, request.getSession(), mutations.nowMillis()));
          } while (applied.id() != 0 && GroupCalls.patienceMillis() > 0);
          return MutationReply.newBuilder().setIndex(applied.index()).build();
        });
  }
}
