package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.User;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.Impersonation;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Says of a call who makes it, where its namespace lives, and whether this server leads there.
public final class RequestResolver {
  private static final Duration ADOPTION_TIMEOUT = Duration.ofSeconds(3);

  /// Contents that a group keeps itself, some four million small files: a server that joins the
  /// group has to fetch them all.
  private static final long MAX_INLINE_BYTES = 16L << 30;

  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final ImportedNamespaces adoption;

  public RequestResolver(
      LocalGroups groups, RootGroupCache directory, ImportedNamespaces adoption) {
    this.groups = groups;
    this.directory = directory;
    this.adoption = adoption;
  }

  /// A namespace and the replica here of the group that holds it.
  public record Place(Namespace namespace, GroupReplica replica) {
    /// @throws Failure PERMISSION_DENIED unless the caller has at least this role here
    public void require(Caller caller, NamespaceRole needed) {
      try {
        Permissions.requireRole(caller, namespace, needed);
      } catch (RejectedException e) {
        throw RpcException.unexamined(e.code(), String.valueOf(e.getMessage()));
      }
    }

    /// What the group's servers can take of contents now. Never more than is left free beside them,
    /// for names need room, too.
    public InlineCapacity inlineRoom() {
      int voters = replica.members().size();
      long bytes = Math.min(MAX_INLINE_BYTES, replica.disk().freeBytes());
      return voters == 0 ? InlineCapacity.NONE : new InlineCapacity(voters / 2 + 1, bytes);
    }
  }

  /// Whether a background job rests at this moment.
  public boolean paused(Job job) {
    return directory.paused(job);
  }

  /// The identity that the call's certificate shows.
  public static PeerIdentity identity() {
    return Optional.ofNullable(PeerIdentity.CALLER.get())
        .orElseThrow(() -> new RpcException(ErrorCode.UNAUTHENTICATED, "no certificate"));
  }

  /// Who calls, with the ids that the root group gives them; or whom the call is made for.
  public Caller caller() {
    refuseStale();
    PeerIdentity identity = identity();
    if (identity.role() == Role.WORKER) {
      if (Impersonation.CLAIM.get() != null) {
        throw new RpcException(ErrorCode.ROLE_REFUSED, "a worker acts for nobody");
      }
      if (find(rows -> rows.nodeEver(Role.WORKER, identity.name())).isEmpty()) {
        // No list would show it while it is given keys.
        throw new RpcException(
            ErrorCode.RETRY, "worker " + identity.name() + " has not reported yet");
      }
      refuseGone();
      return new Caller(identity.principal(), 0, 0, List.of(), true);
    }
    User user =
        find(rows -> rows.user(identity.name()))
            .orElseThrow(
                () ->
                    new RpcException(
                        ErrorCode.UNAUTHENTICATED, "user " + identity.name() + " is not known"));
    refuseGone();
    boolean superuser = identity.role() == Role.ADMIN;
    Caller own =
        new Caller(
            identity.principal(),
            user.uid(),
            user.gid(),
            user.groups(),
            superuser,
            TokenScopeCheck.words());
    return Optional.ofNullable(Impersonation.CLAIM.get())
        .map(claim -> ImpersonationPolicy.of(own, user, claim, rows()))
        .orElse(own);
  }

  /// Refuses a storage node or worker that was removed, and certificates from before a revocation.
  public void refuseGone() {
    Optional<RpcException> reason = RevocationCheck.why(rows(), PeerCertificate.SHOWN.get());
    if (reason.isPresent()) {
      throw reason.get();
    }
  }

  /// The caller, who must be an administrator.
  public Caller admin() {
    PeerIdentity identity = identity();
    if (identity.role() != Role.ADMIN) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, identity.principal() + " is no administrator of this cluster");
    }
    return caller();
  }

  /// Finds a namespace by its name. The caller has a role there, this server leads its group, and
  /// the group has adopted it.
  public Place place(String name) {
    return place(name, Optional.empty());
  }

  /// The same, or a replica that follows if the answer may be a little old.
  ///
  /// @param staleness how old it may be, if any age is allowed
  public Place place(String name, Optional<Duration> staleness) {
    TokenScopeCheck.requireNamespace(name);
    Namespace namespace =
        find(rows -> rows.namespace(name))
            .orElseThrow(
                () -> new RpcException(ErrorCode.NOT_FOUND, "no namespace \"" + name + "\""));
    GroupReplica replica =
        staleness.isPresent() ? replica(namespace.group()) : leader(namespace.group());
    refuseStale();
    Place place = new Place(namespace, replica);
    if (!namespace.roles().everybody().includes(NamespaceRole.READER)) {
      place.require(caller(), NamespaceRole.READER);
    }
    if (!adoption.known(namespace.id())) {
      EventLoopStat.notHere();
    }
    if (adoption.isAdopted(replica, namespace.id())) {
      return place;
    }
    BlockingPolicy.here();
    if (!adoption.awaitAdopted(replica, namespace, ADOPTION_TIMEOUT)) {
      throw new RpcException(ErrorCode.RETRY, "namespace \"" + name + "\" is not ready yet");
    }
    return place;
  }

  /// The replica here of a group, which may have been made a moment ago.
  private GroupReplica replica(int group) {
    Optional<GroupReplica> open = groups.group(group);
    if (open.isPresent()) {
      return open.get();
    }
    if (group < 0
        || find(rows -> Optional.of(rows.lastGroup()).filter(last -> last >= group)).isEmpty()) {
      throw new RpcException(ErrorCode.INVALID_ARGUMENT, "no group " + group);
    }
    throw new RpcException(ErrorCode.RETRY, "group " + group + " is being opened here");
  }

  /// The replica here of a group. While its leader changes the call waits, to be served here or
  /// sent to the right server at once.
  ///
  /// @throws Failure NOT_LEADER if another server leads it
  public GroupReplica leader(int group) {
    GroupReplica replica = replica(group);
    if (!replica.leading()) {
      EventLoopStat
          .notHere(); // who leads is told under a lock that Raft holds while it writes a vote
    }
    if (replica.succession().pending()) {
      BlockingPolicy.here();
      replica.succession().await();
    }
    if (!replica.leading()) {
      throw new RpcException(
          ErrorCode.NOT_LEADER,
          "this server does not lead group " + group,
          replica.leaderAddress().orElse(""));
    }
    return replica;
  }

  /// Group 0, which this server must lead.
  public GroupReplica root() {
    return leader(groups.root().group());
  }

  public LocalGroups groups() {
    return groups;
  }

  /// The rows of group 0 as known here.
  public RootGroupSnapshot rows() {
    Optional<RootGroupSnapshot> ready = directory.ready();
    if (ready.isPresent()) {
      return ready.get();
    }
    EventLoopStat.notHere();
    return directory.current();
  }

  /// Looks up a row of group 0; asks the majority before it says that there is none.
  public <R> Optional<R> find(Function<RootGroupSnapshot, Optional<R>> lookup) {
    Optional<R> here = lookup.apply(rows());
    return here.isPresent() ? here : lookup.apply(confirmed());
  }

  /// The rows of group 0 with all that was committed before now.
  public RootGroupSnapshot confirmed() {
    BlockingPolicy.here();
    try {
      RootGroupSnapshot rows = directory.confirmed();
      if (rows.cluster().isEmpty()) {
        throw new RpcException(ErrorCode.RETRY, "the first leader has not set the cluster up yet");
      }
      return rows;
    } catch (TimeoutException e) {
      throw new RpcException(ErrorCode.RETRY, "group 0 has not answered in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RpcException(ErrorCode.RETRY, "this metadata server is stopping");
    } catch (ExecutionException e) {
      throw GroupCalls.failure(e);
    }
  }

  private void refuseStale() {
    if (!directory.fresh()) {
      throw new RpcException(
          ErrorCode.UNAVAILABLE,
          "this metadata server has lost contact with the majority and cannot check rights");
    }
  }
}
