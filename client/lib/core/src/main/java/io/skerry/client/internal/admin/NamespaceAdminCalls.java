package io.skerry.client.internal.admin;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceContents;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.DeleteNamespaceRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.InspectNamespaceRequest;
import io.skerry.proto.rpc.ListNamespacesRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.TranscodeRequest;
import io.skerry.proto.rpc.UpdateNamespaceRequest;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Map;

/// The part of [AdminCalls] for namespaces.
interface NamespaceAdminCalls extends ClusterAdmin {

  MetadataCalls calls();

  @Override
  default NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException {
    var request =
        CreateNamespaceRequest.newBuilder()
            .setName(spec.name())
            .setOwner(spec.owner())
            .setGroup(spec.group())
            .setMode(spec.mode())
            .setBlockBytes(spec.blockBytes())
            .setChunkBytes(spec.chunkBytes())
            .putAllSettings(encode(spec.settings()))
            .setDedicatedGroup(spec.dedicatedGroup())
            .setDefaultRole(spec.defaultRole().number());
    var reply =
        calls()
            .mutateCluster(
                "namespace " + spec.name(),
                ClusterServiceGrpc.getCreateNamespaceMethod(),
                id -> request.setId(id).build());
    return ClusterMapper.namespace(reply.getNamespace());
  }

  @Override
  default NamespaceStatus updateNamespace(List<String> names, NamespaceSettings changes)
      throws SkerryException {
    var request =
        UpdateNamespaceRequest.newBuilder().addAllNamespaces(names).putAllSettings(encode(changes));
    var reply =
        calls()
            .administer(
                ClusterServiceGrpc.getUpdateNamespaceMethod(), id -> request.setId(id).build());
    return ClusterMapper.namespace(reply.getNamespace());
  }

  private static Map<String, String> encode(NamespaceSettings settings) throws SkerryException {
    try {
      settings.requireValid();
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()));
    }
    return settings.texts();
  }

  @Override
  default long startTranscode(String namespace) throws SkerryException {
    return transcode(TranscodeRequest.newBuilder().setNamespace(namespace));
  }

  private long transcode(TranscodeRequest.Builder request) throws SkerryException {
    return calls()
        .administer(
            request.getNamespace(),
            ClusterServiceGrpc.getTranscodeMethod(),
            id -> request.setId(id).build())
        .getBytes();
  }

  @Override
  default long stopTranscode(String namespace) throws SkerryException {
    return transcode(TranscodeRequest.newBuilder().setNamespace(namespace).setStop(true));
  }

  @Override
  default NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    RoleGrant grant = RoleGrant.newBuilder().setGrantee(grantee).setRole(role.number()).build();
    var request = GrantRoleRequest.newBuilder().setNamespace(namespace).setGrant(grant);
    var reply =
        calls()
            .administer(ClusterServiceGrpc.getGrantRoleMethod(), id -> request.setId(id).build());
    return ClusterMapper.namespace(reply.getNamespace());
  }

  @Override
  default List<NamespaceStatus> namespaces() throws SkerryException {
    var request = ListNamespacesRequest.getDefaultInstance();
    var reply = calls().queryCluster(ClusterServiceGrpc.getListNamespacesMethod(), request);
    return reply.getNamespacesList().stream().map(ClusterMapper::namespace).toList();
  }

  @Override
  default NamespaceContents inspectNamespace(String name) throws SkerryException {
    var request = InspectNamespaceRequest.newBuilder().setNamespace(name).build();
    var reply = calls().queryGroup(name, ClusterServiceGrpc.getInspectNamespaceMethod(), request);
    return new NamespaceContents(
        name,
        reply.getNamespaceId(),
        reply.getInodes(),
        reply.getBytes(),
        reply.getSnapshots(),
        reply.getVersions(),
        reply.getTrash(),
        reply.getEmpty(),
        reply.getObstaclesList());
  }

  @Override
  default void deleteNamespace(NamespaceContents inspected, boolean recursive)
      throws SkerryException {
    var request =
        DeleteNamespaceRequest.newBuilder()
            .setNamespace(inspected.name())
            .setNamespaceId(inspected.id())
            .setRecursive(recursive)
            .build();
    calls()
        .administerIdempotent(
            inspected.name(), ClusterServiceGrpc.getDeleteNamespaceMethod(), request);
  }
}
