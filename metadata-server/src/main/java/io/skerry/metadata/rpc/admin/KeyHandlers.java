package io.skerry.metadata.rpc.admin;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.keys.EraseNamespaceKeys;
import io.skerry.metadata.command.keys.RotateNamespaceKey;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.RewrapProgress;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.EraseNamespaceKeysReply;
import io.skerry.proto.rpc.EraseNamespaceKeysRequest;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListKeysReply;
import io.skerry.proto.rpc.NamespaceKeyInfo;
import io.skerry.proto.rpc.NamespaceKeyReply;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RotateNamespaceKeyRequest;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.function.Function;

/// gRPC handlers for namespace keys and the master key. Operators may only list.
public final class KeyHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final MacSecretCalls mac;
  private final CaCalls ca;
  private final ReencryptionCalls reencryption;
  private final NamespaceAdministration namespaces;
  private final MasterKeyRotation master;

  public KeyHandlers(HandlerDependencies shared, ClusterHandlers.ClusterStatus status) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mac = new MacSecretCalls(shared);
    this.ca = new CaCalls(shared, status.heartbeats());
    this.reencryption = new ReencryptionCalls(shared);
    this.namespaces = new NamespaceAdministration(shared, status.importedNamespaces());
    this.master = new MasterKeyRotation(shared, status.heartbeats()::voters);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(KeyServiceGrpc.getServiceDescriptor())
        .unary(KeyServiceGrpc.getDescribeCaMethod(), _ -> ca.describe())
        .include(ca::bindTo)
        .unary(KeyServiceGrpc.getListKeysMethod(), _ -> listKeys())
        .unary(KeyServiceGrpc.getRotateMasterKeyMethod(), master::rotate)
        .include(mac::bindTo)
        .unary(KeyServiceGrpc.getRotateNamespaceKeyMethod(), this::rotateNamespaceKey)
        .unary(KeyServiceGrpc.getEraseNamespaceKeysMethod(), this::eraseNamespaceKeys)
        .include(reencryption::bindTo)
        .build();
  }

  private ListKeysReply listKeys() {
    var _ = resolver.authorization().requireAdminOrOperator();
    var _ = calls.read(resolver.root(), view -> view.index());
    RootGroupSnapshot rows = resolver.snapshot();
    ListKeysReply.Builder reply = ListKeysReply.newBuilder().setMac(mac.info(resolver.root()));
    rows.namespaces().forEach(row -> reply.addNamespaces(toProto(row, rows)));
    return reply.setMaster(master.info(rows)).build();
  }

  private NamespaceKeyReply rotateNamespaceKey(RotateNamespaceKeyRequest request) {
    Namespace changed =
        submitAudited(
            "RotateNamespaceKey " + request.getNamespace(),
            request.getId(),
            caller -> new RotateNamespaceKey(caller, request.getNamespace(), namespaces.newKey()));
    return NamespaceKeyReply.newBuilder().setKey(toProto(changed, resolver.snapshot())).build();
  }

  private EraseNamespaceKeysReply eraseNamespaceKeys(EraseNamespaceKeysRequest request) {
    var _ =
        submitAudited(
            "EraseNamespaceKeys " + request.getNamespace(),
            request.getId(),
            caller -> {
              resolver
                  .find(rows -> rows.namespace(request.getNamespace()))
                  .ifPresent(this::requireNoLockedSnapshot);
              return new EraseNamespaceKeys(
                  caller, request.getNamespace(), request.getConfirmation());
            });
    EraseNamespaceKeysReply.Builder reply = EraseNamespaceKeysReply.newBuilder();
    RootGroupSnapshot rows = resolver.snapshot();
    rows.backups().forEach(row -> reply.addBackups(BackupHandlers.toProto(row, rows)));
    rows.topology().peersIncludingRemoved().stream()
        .filter(Peer::isMember)
        .forEach(peer -> reply.addServers(peer.name()));
    return reply.build();
  }

  /// Erasing the key would destroy the data of a locked snapshot. The command cannot check this,
  /// because snapshots are stored in another metadata group.
  private void requireNoLockedSnapshot(Namespace namespace) {
    GroupReplica replica =
        resolver
            .groups()
            .group(namespace.group())
            .orElseThrow(() -> RpcException.retry("the metadata group is still starting"));
    for (Snapshot snapshot :
        calls.scan(replica, view -> RestorePointLookup.snapshots(view, namespace.id()))) {
      if (snapshot.isLocked()) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "cannot erase the key: snapshot \"%s\" is locked until %s"
                .formatted(snapshot.name(), Instant.ofEpochMilli(snapshot.lockedUntilMillis())));
      }
    }
  }

  private Namespace submitAudited(
      String action, RequestId id, Function<Caller, ClientCommand> command) {
    return Audit.recordChange(action, () -> namespaces.change(id, command));
  }

  private NamespaceKeyInfo toProto(Namespace namespace, RootGroupSnapshot rows) {
    long retiredKeys =
        rows.keys().retiredKeys().stream()
            .filter(key -> key.namespace() == namespace.id() && !key.isDestroyed())
            .count();
    NamespaceKeyInfo.Builder info = NamespaceKeyInfo.newBuilder();
    reencryption.summary(namespace).ifPresent(info::setReencryption);
    return info.setNamespace(namespace.name())
        .setVersion(namespace.keyVersion())
        .setErased(namespace.isErased())
        .setRetiredVersions((int) retiredKeys)
        .setRewrappedPercent(RewrapProgress.of(namespace, resolver.groups()).percent())
        .build();
  }
}
