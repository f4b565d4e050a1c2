package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.EventLoopStat;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.load.NamespaceLoad;
import io.skerry.metadata.rules.chunk.InlineCapacity;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Denials;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.TreeSurvey;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Locates a call's namespace and metadata group, and checks that this server may serve it.
public final class RequestResolver {
  private static final Duration IMPORT_TIMEOUT = Duration.ofSeconds(3);

  /// Maximum inline data per metadata group (a million files at the default limit). A server that
  /// joins the group must copy all of it.
  private static final long MAX_INLINE_BYTES = 16L << 30;

  private final LocalGroups groups;
  private final RootReader rootReader;
  private final Authentication authentication;
  private final Authorization authorization;
  private final ImportedNamespaces importedNamespaces;
  private final NamespaceLoad load;
  private final TreeSurvey.Source surveys = new BackgroundSurveys(this::replicaOfNamespace);

  public RequestResolver(
      LocalGroups groups,
      RootGroupCache rootCache,
      ImportedNamespaces importedNamespaces,
      NamespaceLoad load) {
    this.load = load;
    this.groups = groups;
    this.rootReader = new RootReader(rootCache);
    this.authentication = new Authentication(rootReader);
    this.authorization = new Authorization(rootReader, authentication);
    this.importedNamespaces = importedNamespaces;
  }

  /// A namespace and the local replica of its metadata group.
  ///
  /// @param path the requested path below the root, for error messages; empty if unknown
  public record Location(Namespace namespace, GroupReplica replica, List<String> path) {

    /// @throws RpcException `PERMISSION_DENIED` unless the caller has at least this role in the
    ///   namespace or in one of its shared directories. Path resolution checks which one.
    public void requireRoleOrShare(Caller caller, NamespaceRole needed) {
      if (!caller.grants().confers(needed) && !Permissions.hasRole(caller, namespace, needed)) {
        RejectedException denial = Denials.ofRole(caller, namespace, needed, path);
        throw RpcException.beforeDeduplication(denial.code(), denial.text());
      }
    }

    /// @throws RpcException `PERMISSION_DENIED` unless the caller has at least this role in the
    ///   namespace
    public void requireRole(Caller caller, NamespaceRole needed) {
      try {
        Permissions.requireRole(caller, namespace, needed);
      } catch (RejectedException e) {
        throw RpcException.beforeDeduplication(e.code(), String.valueOf(e.getMessage()));
      }
    }

    /// Returns the group's capacity for inline data. It never exceeds the remaining free disk
    /// space, because other metadata needs space too.
    public InlineCapacity inlineCapacity() {
      int voters = replica.voters().size();
      long bytes = Math.min(MAX_INLINE_BYTES, replica.diskSpace().freeBytes());
      return voters == 0 ? InlineCapacity.NONE : new InlineCapacity(voters / 2 + 1, bytes);
    }
  }

  public boolean isPaused(Job job) {
    return rootReader.rootCache().isPaused(job);
  }

  public Authentication authentication() {
    return authentication;
  }

  public Authorization authorization() {
    return authorization;
  }

  /// See [Authentication#caller].
  public Caller caller() {
    return authentication.caller();
  }

  /// Returns the effective caller with its shares in a namespace.
  public Caller caller(Location location) {
    return admit(caller(), location);
  }

  /// Returns a caller with its grants. The local replica may lag, so they only say whether path
  /// resolution has to look for shares.
  public Caller admit(Caller caller, Location location) {
    return caller.superuser()
        ? caller
        : location
            .replica()
            .readApplied(
                view -> caller.in(EventLoopStat.restrict(view), location.namespace(), surveys));
  }

  /// Locates a namespace. Verifies that the caller has a role in it, that this server leads its
  /// metadata group, and that the group has imported it.
  public Location locate(String name) {
    return locate(name, Optional.empty(), List.of(), /* shares= */ false);
  }

  /// Like [#locate(String)], but also admits a caller who has only shares or is confined to a
  /// directory. The handler must use [#caller(Location)], and reveal nothing about files except
  /// through path resolution.
  public Location locateFiles(String name) {
    return locateFiles(name, Optional.empty(), List.of());
  }

  /// Like [#locateFiles(String)], but accepts a follower if the caller allows stale reads.
  ///
  /// @param staleness maximum age of the result; empty requires the leader
  /// @param path see [Location#path]
  public Location locateFiles(String name, Optional<Duration> staleness, List<String> path) {
    return locate(name, staleness, path, /* shares= */ true);
  }

  private Location locate(
      String requested, Optional<Duration> staleness, List<String> path, boolean shares) {
    String name = TokenScopeCheck.namespaceMeant(requested);
    TokenScopeCheck.requireNamespace(name);
    Namespace namespace =
        rootReader
            .find(rows -> rows.namespace(name))
            .orElseThrow(() -> RpcException.notFound("unknown namespace \"" + name + "\""));
    authorization.requireCarried(name);
    // Only the leader can count all operations against a limit.
    GroupReplica replica =
        staleness.isPresent() && namespace.rates().operations() == 0
            ? replica(namespace.group())
            : leader(namespace.group());
    rootReader.requireFreshSnapshot();
    Location location = new Location(namespace, replica, path);
    // Operators get here only for the usage and mirror links of a namespace, gateways for buckets.
    boolean open =
        namespace.roles().defaultRoleAt(Caller.SERVICE.homes()).includes(NamespaceRole.READER)
            && !snapshot().accounts().hasLinkedUsers()
            && TokenScopeCheck.currentScope().directory() == 0;
    if (!open && !CurrentCall.hasNoFileAccess()) {
      if (shares) {
        location.requireRoleOrShare(caller(location), NamespaceRole.READER);
      } else {
        location.requireRole(caller(), NamespaceRole.READER);
      }
    }
    load.admit(
        namespace,
        CurrentCall.identity().role() == Role.USER || CurrentCall.identity().role() == Role.ADMIN);
    if (!importedNamespaces.isCached(namespace.id())) {
      EventLoopStat.requireOffEventLoop();
    }
    if (importedNamespaces.isImported(replica, namespace.id())) {
      return location;
    }
    BlockingPolicy.requireBlockingThread();
    if (!importedNamespaces.awaitImported(replica, namespace, IMPORT_TIMEOUT)) {
      throw RpcException.retry("namespace \"" + name + "\" is not ready yet");
    }
    return location;
  }

  private GroupReplica replicaOfNamespace(int id) {
    return replica(
        snapshot().namespaces().stream()
            .filter(it -> it.id() == id)
            .findFirst()
            .orElseThrow()
            .group());
  }

  /// Returns the local replica of a group. Fails with `RETRY` if the group is new and not open yet.
  public GroupReplica replica(int group) {
    Optional<GroupReplica> open = groups.group(group);
    if (open.isPresent()) {
      return open.get();
    }
    if (group < 0
        || rootReader
            .find(rows -> Optional.of(rows.lastGroup()).filter(last -> last >= group))
            .isEmpty()) {
      throw RpcException.invalid("unknown metadata group " + group);
    }
    throw RpcException.retry("metadata group " + group + " is still starting on this server");
  }

  /// Returns the local replica of a group that this server leads. During a leader change, waits so
  /// that the call is either served or redirected straight to the new leader.
  ///
  /// @throws RpcException `NOT_LEADER` if this server is not the leader
  public GroupReplica leader(int group) {
    GroupReplica replica = replica(group);
    if (!replica.isLeader()) {
      // Looking up the leader takes a lock that Raft holds while it persists a vote.
      EventLoopStat.requireOffEventLoop();
    }
    if (replica.leadership().isLeaderChangePending()) {
      BlockingPolicy.requireBlockingThread();
      replica.leadership().awaitLeader();
    }
    if (!replica.isLeader()) {
      throw new RpcException(
          ErrorCode.NOT_LEADER,
          "this server is not the leader of group " + group,
          replica.leaderAddress().orElse(""));
    }
    return replica;
  }

  /// Returns the root group, which this server must lead.
  public GroupReplica root() {
    return leader(groups.root().group());
  }

  public NamespaceLoad load() {
    return load;
  }

  public LocalGroups groups() {
    return groups;
  }

  /// Returns the local snapshot of the root group, which may be stale.
  public RootGroupSnapshot snapshot() {
    return rootReader.snapshot();
  }

  /// Returns a linearizable snapshot of the root group. Requires a thread that may block.
  public RootGroupSnapshot linearizableSnapshot() {
    return rootReader.linearizableSnapshot();
  }

  /// Looks up a root group row. A miss is confirmed with a linearizable read.
  public <R> Optional<R> find(Function<RootGroupSnapshot, Optional<R>> lookup) {
    return rootReader.find(lookup);
  }
}
