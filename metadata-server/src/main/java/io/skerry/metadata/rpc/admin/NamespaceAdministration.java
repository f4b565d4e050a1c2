package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.erasure.StartTranscode;
import io.skerry.metadata.command.erasure.StopTranscode;
import io.skerry.metadata.command.erasure.Transcode;
import io.skerry.metadata.command.policy.CreateNamespace;
import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.policy.UpdateNamespace;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.AsyncSiteReport;
import io.skerry.metadata.health.NamespaceData;
import io.skerry.metadata.health.RelocationReport;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.ListNamespacesReply;
import io.skerry.proto.rpc.NamespaceReply;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.TranscodeReply;
import io.skerry.proto.rpc.TranscodeRequest;
import io.skerry.proto.rpc.UpdateNamespaceRequest;
import io.skerry.proto.rpc.WireMirrorRole;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.wire.HealthMessages;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates namespaces and changes their settings. A change is committed in the root group; the
/// response then waits briefly for the namespace's metadata group to import it.
final class NamespaceAdministration {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceAdministration.class);
  private static final Duration IMPORT_TIMEOUT = Duration.ofSeconds(3);

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final KeyRing keys;
  private final AsyncSiteReport asyncSites;
  private final ImportedNamespaces importedNamespaces;

  NamespaceAdministration(HandlerDependencies shared, ImportedNamespaces importedNamespaces) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.keys = shared.keys();
    this.asyncSites = new AsyncSiteReport(resolver.groups(), mutations::nowMillis);
    this.importedNamespaces = importedNamespaces;
  }

  /// @param liveness used to choose the initial voters of a dedicated group
  NamespaceReply create(CreateNamespaceRequest request, VoterLiveness liveness) {
    return changeAndReply(
        request.getId(),
        caller -> {
          RequestMapper.name(request.getName());
          return new CreateNamespace(
              caller,
              request.getName(),
              request.getOwner(),
              request.getGroup(),
              RequestMapper.mode(request.getMode()),
              request.getBlockBytes(),
              request.getChunkBytes(),
              newKey(),
              settings(request.getSettingsMap()),
              request.getDedicatedGroup(),
              liveness,
              role(request.getDefaultRole()));
        });
  }

  /// Lists the namespaces in the caller's scope with their history usage and erasure coding
  /// progress. A user sees only the namespaces in which a role or share gives access. An identity
  /// that may impersonate others serves their namespaces too.
  private boolean isVisible(Namespace namespace) {
    PeerIdentity identity = CurrentCall.identity();
    if (!resolver.authorization().isInScope(namespace.name())) {
      return false;
    }
    if (identity.role() != Role.USER
        || resolver
            .snapshot()
            .accounts()
            .account(Role.USER, identity.name())
            .filter(it -> !it.impersonatedUids().isEmpty())
            .isPresent()) {
      return true;
    }
    Caller user = resolver.caller();
    return Permissions.hasRole(user, namespace, NamespaceRole.READER)
        || resolver
            .groups()
            .group(namespace.group())
            .filter(it ->
                it.readApplied(
                    view -> user.in(view, namespace).grants().confers(NamespaceRole.READER)))
            .isPresent();
  }

  ListNamespacesReply list() {
    RootGroupSnapshot rows = resolver.snapshot();
    ListNamespacesReply.Builder reply = ListNamespacesReply.newBuilder();
    List<Namespace> visible =
        CurrentCall.mirrorNamespace()
            .map(name -> rows.namespace(name).stream().toList())
            .orElseGet(() -> rows.namespaces().stream().filter(this::isVisible).toList());
    Map<String, List<AsyncSiteStatus>> sites = asyncSites.byNamespace(rows);
    for (Namespace row : visible) {
      var info = ClusterReplies.namespace(row, rows).toBuilder();
      RelocationReport.movement(resolver.groups(), row)
          .map(HealthMessages::encode)
          .ifPresent(info::setRelocation);
      reply.addNamespaces(
          info.addAllAsyncSiteStatus(
                  sites.getOrDefault(row.name(), List.of()).stream()
                      .map(ClusterReplies::asyncSite)
                      .toList())
              .setHistoryBytes(readCounter(Counter.Kind.HISTORY_BYTES, row))
              .setHistoryRows(readCounter(Counter.Kind.HISTORY_ROWS, row))
              .setDataLocation(
                  HealthMessages.encode(NamespaceData.of(row, resolver.groups()).location(rows)))
              .putAllMirrorRoles(mirrorRoles(row))
              .setErasureCodedBytes(readCounter(Counter.Kind.ERASURE_CODED_BYTES, row))
              .setPendingTranscodeBytes(readCounter(Counter.Kind.TRANSCODE_REMAINING, row)));
    }
    return reply.build();
  }

  private Map<String, WireMirrorRole> mirrorRoles(Namespace namespace) {
    return resolver.groups().group(namespace.group()).stream()
        .flatMap(replica -> replica.readApplied(view -> view.mirrors(namespace.id())).stream())
        .collect(Collectors.toMap(Mirror::name, link -> WireEnum.MIRROR_ROLE.encode(link.role())));
  }

  private long readCounter(Counter.Kind kind, Namespace namespace) {
    return resolver
        .groups()
        .group(namespace.group())
        .map(replica -> {
          try (View view = replica.appliedView()) {
            return view.counter(kind, namespace.id());
          }
        })
        .orElse(0L);
  }

  /// Generates a namespace key, wrapped by the active master key.
  WrappedKey newKey() {
    RootGroupSnapshot rows = resolver.snapshot();
    return keys.newNamespaceKey(rows.keys().macSecrets(), rows.keys().masterVersion());
  }

  NamespaceReply update(UpdateNamespaceRequest request, VoterLiveness liveness) {
    return changeAndReply(
        request.getId(),
        caller -> {
          NamespaceSettings changes = settings(request.getSettingsMap());
          if (!changes.get(NamespaceSetting.ASYNC_SITES).isEmpty()) {
            request.getNamespacesList().forEach(this::requireNoShards);
          }
          Set<String> replicas = new TreeSet<>();
          for (String name : request.getNamespacesList()) {
            Optional<Namespace> replica =
                resolver.snapshot().namespace(name).filter(this::isReadOnly);
            replica.ifPresent(_ -> replicas.add(name));
            if (MirroredPolicy.SETTINGS.stream()
                .anyMatch(it -> changes.contains(it) && !MirroredPolicy.SCHEDULE.contains(it))) {
              replica.ifPresent(this::requireOwnPolicy);
            }
          }
          return new UpdateNamespace(
              caller, request.getNamespacesList(), changes, liveness, replicas);
        });
  }

  /// Returns whether a mirror link makes a namespace read-only. Other namespaces must not need the
  /// quorum of their metadata group to be changed.
  private boolean isReadOnly(Namespace namespace) {
    Predicate<StateReader> readOnly =
        view -> view.mirrors(namespace.id()).stream().anyMatch(it -> !it.role().isWritable());
    return resolver
        .groups()
        .group(namespace.group())
        .filter(it -> it.readApplied(readOnly::test) && calls.read(it, readOnly::test))
        .isPresent();
  }

  private void requireOwnPolicy(Namespace namespace) {
    var _ =
        calls.read(
            resolver.replica(namespace.group()),
            view -> {
              Namespaces.requireOwnPolicy(view, namespace.id());
              return true;
            });
  }

  /// The command cannot check this, because the root group does not store chunks.
  private void requireNoShards(String name) {
    if (resolver
        .snapshot()
        .namespace(name)
        .filter(it -> readCounter(Counter.Kind.ERASURE_CODED_BYTES, it) > 0)
        .isPresent()) {
      throw RpcException.invalid(
          "async-sites cannot be combined with erasure-coded data; set"
              + " erasure-coding=none, then run: "
              + ShellCommand.of("skerry namespace transcode %s", name));
    }
  }

  private static NamespaceSettings settings(Map<String, String> texts) {
    try {
      return NamespaceSettings.parse(texts);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid(String.valueOf(e.getMessage()));
    }
  }

  /// Grants a role. This is the only change that does not require an administrator.
  NamespaceReply grant(GrantRoleRequest request) {
    GroupReplica root = resolver.root();
    Caller caller =
        CurrentCall.identity().role() == Role.USER
            ? resolver.caller()
            : resolver.authorization().requireAdmin();
    resolver.authorization().requireCarried(request.getNamespace());
    NamespaceRole role = role(request.getGrant().getRole());
    resolver
        .snapshot()
        .namespace(request.getNamespace())
        .filter(it -> Permissions.hasRole(caller, it, NamespaceRole.OWNER) && isReadOnly(it))
        .ifPresent(this::requireOwnPolicy);
    ClientCommand command =
        new GrantRole(caller, request.getNamespace(), request.getGrant().getGrantee(), role);
    return reply(awaitImport(root, mutations.submit(root, caller, request.getId(), command).id()));
  }

  /// Starts or stops transcoding. This server must lead the namespace's metadata group.
  TranscodeReply transcode(TranscodeRequest request) {
    Caller caller = resolver.authorization().requireAdmin();
    RequestResolver.Location location = resolver.locate(request.getNamespace());
    Transcode transcode =
        Transcode.of(
            resolver
                .linearizableSnapshot()
                .namespace(request.getNamespace())
                .filter(it -> it.id() == location.namespace().id())
                .orElseThrow(RpcException::namespaceDeleted));
    ClientCommand command =
        request.getStop()
            ? new StopTranscode(caller, transcode)
            : new StartTranscode(caller, transcode);
    long bytes = mutations.submit(location.replica(), caller, request.getId(), command).id();
    return TranscodeReply.newBuilder().setBytes(bytes).build();
  }

  private static NamespaceRole role(int number) {
    return NamespaceRole.ofNumber(number)
        .orElseThrow(() -> RpcException.invalid("unknown namespace role"));
  }

  private NamespaceReply changeAndReply(RequestId id, Function<Caller, ClientCommand> command) {
    return reply(change(id, command));
  }

  private NamespaceReply reply(Namespace namespace) {
    return NamespaceReply.newBuilder()
        .setNamespace(ClusterReplies.namespace(namespace, resolver.snapshot()))
        .build();
  }

  /// Changes a namespace and waits, up to a timeout, until its metadata group has imported the
  /// change.
  ///
  /// @param command must return the namespace ID as its outcome
  Namespace change(RequestId id, Function<Caller, ClientCommand> command) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    return awaitImport(root, mutations.submit(root, caller, id, command.apply(caller)).id());
  }

  private Namespace awaitImport(GroupReplica root, long namespaceId) {
    Namespace namespace =
        calls
            .readApplied(root, view -> view.get(Namespace.key((int) namespaceId)))
            .orElseThrow(() -> RpcException.stale("the namespace was removed concurrently"));
    GroupReplica replica = resolver.groups().all().get(namespace.group());
    if (!importedNamespaces.awaitImported(replica, namespace, IMPORT_TIMEOUT)) {
      LOG.atWarn()
          .addKeyValue("namespace", namespace.name())
          .log("timed out waiting for namespace import");
    }
    return namespace;
  }
}
