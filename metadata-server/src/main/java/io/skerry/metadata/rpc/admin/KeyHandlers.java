package io.skerry.metadata.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.keys.EraseNamespaceKeys;
import io.skerry.metadata.command.keys.RotateNamespaceKey;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.RewrapProgress;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.EraseNamespaceKeysReply;
import io.skerry.proto.rpc.EraseNamespaceKeysRequest;
import io.skerry.proto.rpc.KeyServiceGrpc;
import io.skerry.proto.rpc.ListKeysReply;
import io.skerry.proto.rpc.ListKeysRequest;
import io.skerry.proto.rpc.MasterKeyReply;
import io.skerry.proto.rpc.NamespaceKeyInfo;
import io.skerry.proto.rpc.NamespaceKeyReply;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RotateMasterKeyRequest;
import io.skerry.proto.rpc.RotateNamespaceKeyRequest;
import java.util.function.Function;

/// gRPC handlers for namespace keys and the master key. All calls require the admin role.
public final class KeyHandlers extends KeyServiceGrpc.KeyServiceImplBase {
  private final RequestResolver access;
  private final GroupCalls calls;
  private final NamespaceAdministration namespaces;
  private final MasterKeyRotation master;

  public KeyHandlers(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      ClusterHandlers.Sight sight) {
    this.access = access;
    this.calls = calls;
    this.namespaces = new NamespaceAdministration(access, calls, mutations, keys, sight.adoption());
    this.master = new MasterKeyRotation(access, calls, mutations, keys, sight.ledger()::voters);
  }

  @Override
  public void listKeys(ListKeysRequest request, StreamObserver<ListKeysReply> observer) {
    Responses.send(
        observer,
        "ListKeys",
        () -> {
          var _ = access.admin();
          var _ = calls.read(access.root(), view -> view.index());
          RootGroupSnapshot rows = access.rows();
          ListKeysReply.Builder reply = ListKeysReply.newBuilder();
          rows.namespaces().forEach(row -> reply.addNamespaces(message(row, rows)));
          return reply.setMaster(master.info(rows)).build();
        });
  }

  @Override
  public void rotateMasterKey(
      RotateMasterKeyRequest request, StreamObserver<MasterKeyReply> observer) {
    Responses.send(observer, "RotateMasterKey", () -> master.rotate(request));
  }

  @Override
  public void rotateNamespaceKey(
      RotateNamespaceKeyRequest request, StreamObserver<NamespaceKeyReply> observer) {
    Responses.send(
        observer,
        "RotateNamespaceKey",
        () -> {
          Namespace changed =
              change(
                  "RotateNamespaceKey " + request.getNamespace(),
                  request.getId(),
                  caller ->
                      new RotateNamespaceKey(caller, request.getNamespace(), namespaces.newKey()));
          return NamespaceKeyReply.newBuilder().setKey(message(changed, access.rows())).build();
        });
  }

  @Override
  public void eraseNamespaceKeys(
      EraseNamespaceKeysRequest request, StreamObserver<EraseNamespaceKeysReply> observer) {
    Responses.send(
        observer,
        "EraseNamespaceKeys",
        () -> {
          var _ =
              change(
                  "EraseNamespaceKeys " + request.getNamespace(),
                  request.getId(),
                  caller ->
                      new EraseNamespaceKeys(
                          caller, request.getNamespace(), request.getConfirmation()));
          EraseNamespaceKeysReply.Builder reply = EraseNamespaceKeysReply.newBuilder();
          RootGroupSnapshot rows = access.rows();
          rows.backups().forEach(row -> reply.addBackups(BackupHandlers.message(row)));
          rows.peersEver().stream()
              .filter(Peer::present)
              .forEach(peer -> reply.addServers(peer.name()));
          return reply.build();
        });
  }

  private Namespace change(String what, RequestId id, Function<Caller, Command> command) {
    return Audit.change(what, () -> namespaces.change(id, command));
  }

  private NamespaceKeyInfo message(Namespace namespace, RootGroupSnapshot rows) {
    long former =
        rows.formerKeys().stream()
            .filter(key -> key.namespace() == namespace.id() && !key.destroyed())
            .count();
    return NamespaceKeyInfo.newBuilder()
        .setNamespace(namespace.name())
        .setVersion(namespace.keyVersion())
        .setErased(namespace.erased())
        .setFormer((int) former)
        .setPercent(RewrapProgress.of(namespace, access.groups()).percent())
        .build();
  }
}
