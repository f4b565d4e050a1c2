package io.skerry.client.metadata;

import io.skerry.client.NamespaceSpec;
import io.skerry.client.NamespaceStatus;
import io.skerry.client.SkerryException;
import io.skerry.client.UpgradeStatus;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CodingInfo;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.ListNamespacesRequest;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.RaiseReplicasRequest;
import io.skerry.proto.rpc.RecodeRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.SetCodingRequest;
import io.skerry.proto.rpc.SetCompressionRequest;
import io.skerry.proto.rpc.SetHomeRequest;
import io.skerry.proto.rpc.SetInlineRequest;
import io.skerry.proto.rpc.SetQuotaRequest;
import io.skerry.proto.rpc.SetSitesRequest;
import io.skerry.proto.rpc.SetTrashRequest;
import io.skerry.proto.rpc.SetVotersRequest;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SiteCopies;
import java.util.List;
import java.util.Optional;

/// Calls that make and list namespaces, and change their policies.
public final class PolicyCalls {
  private final MetadataCalls calls;

  PolicyCalls(MetadataCalls calls) {
    this.calls = calls;
  }

  public NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException {
    NamespaceInfo.Builder namespace =
        NamespaceInfo.newBuilder()
            .setName(spec.name())
            .setOwner(spec.owner())
            .setGroup(spec.group())
            .setMode(spec.mode())
            .setCopies(spec.copies())
            .addAllSites(spec.sites().ofCopies())
            .setMinCopies(spec.minCopies())
            .setBlockBytes(spec.blockBytes())
            .setChunkBytes(spec.chunkBytes());
    if (spec.ownGroup()) {
      // Fails at a server so old that it would pass over the wish.
      UpgradeStatus unused = new AdminCalls(calls).upgrade();
    }
    spec.inlineBytes().ifPresent(namespace::setInlineBytes);
    spec.compression().ifPresent(wanted -> namespace.setCompression(wanted.number()));
    return ClusterTranslation.namespace(
        calls
            .mutateCluster(
                "namespace " + spec.name(),
                ClusterServiceGrpc.getCreateNamespaceMethod(),
                id ->
                    CreateNamespaceRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setOwnGroup(spec.ownGroup())
                        .build())
            .getNamespace());
  }

  public NamespaceStatus setVoters(String namespace, List<String> voters) throws SkerryException {
    SetVotersRequest template =
        SetVotersRequest.newBuilder().setNamespace(namespace).addAllVoters(voters).build();
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetVotersMethod(),
                id -> template.toBuilder().setId(id).build())
            .getNamespace());
  }

  public NamespaceStatus setSites(List<String> namespaces, SiteCopies sites, int minCopies)
      throws SkerryException {
    SetSitesRequest template =
        SetSitesRequest.newBuilder()
            .addAllNamespaces(namespaces)
            .addAllSites(sites.ofCopies())
            .setMinCopies(minCopies)
            .build();
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetSitesMethod(),
                id -> template.toBuilder().setId(id).build())
            .getNamespace());
  }

  public NamespaceStatus raiseReplicas(List<String> namespaces, int replicas, int minReplicas)
      throws SkerryException {
    RaiseReplicasRequest template =
        RaiseReplicasRequest.newBuilder()
            .addAllNamespaces(namespaces)
            .setReplicas(replicas)
            .setMinReplicas(minReplicas)
            .build();
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getRaiseReplicasMethod(),
                id -> template.toBuilder().setId(id).build())
            .getNamespace());
  }

  public NamespaceStatus setHomeSite(String namespace, String site) throws SkerryException {
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetHomeMethod(),
                id ->
                    SetHomeRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setSite(site)
                        .build())
            .getNamespace());
  }

  public NamespaceStatus setInline(String namespace, int bytes) throws SkerryException {
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetInlineMethod(),
                id ->
                    SetInlineRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setBytes(bytes)
                        .build())
            .getNamespace());
  }

  public NamespaceStatus setCompression(String namespace, Compression compression)
      throws SkerryException {
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetCompressionMethod(),
                id ->
                    SetCompressionRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setCompression(compression.number())
                        .build())
            .getNamespace());
  }

  /// @param coding empty: contents stay in copies
  public NamespaceStatus setCoding(String namespace, Optional<Coding> coding, long afterSeconds)
      throws SkerryException {
    SetCodingRequest.Builder request = SetCodingRequest.newBuilder().setNamespace(namespace);
    coding.ifPresent(
        wanted ->
            request.setCoding(
                CodingInfo.newBuilder()
                    .setData(wanted.data())
                    .setParity(wanted.parity())
                    .setAfterSeconds(afterSeconds)));
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetCodingMethod(), id -> request.clone().setId(id).build())
            .getNamespace());
  }

  public long startRecoding(String namespace) throws SkerryException {
    return recode(RecodeRequest.newBuilder().setNamespace(namespace).build());
  }

  public long stopRecoding(String namespace) throws SkerryException {
    return recode(RecodeRequest.newBuilder().setNamespace(namespace).setStop(true).build());
  }

  private long recode(RecodeRequest template) throws SkerryException {
    return calls
        .administer(
            template.getNamespace(),
            ClusterServiceGrpc.getRecodeMethod(),
            id -> template.toBuilder().setId(id).build())
        .getBytes();
  }

  public NamespaceStatus setTrash(String namespace, long seconds) throws SkerryException {
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetTrashMethod(),
                id ->
                    SetTrashRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setSeconds(seconds)
                        .build())
            .getNamespace());
  }

  public NamespaceStatus setQuota(String namespace, long bytes, long inodes)
      throws SkerryException {
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getSetQuotaMethod(),
                id ->
                    SetQuotaRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setBytes(bytes)
                        .setInodes(inodes)
                        .build())
            .getNamespace());
  }

  public List<NamespaceStatus> namespaces() throws SkerryException {
    return calls
        .queryCluster(
            ClusterServiceGrpc.getListNamespacesMethod(),
            ListNamespacesRequest.getDefaultInstance())
        .getNamespacesList()
        .stream()
        .map(ClusterTranslation::namespace)
        .toList();
  }

  public NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    RoleGrant grant = RoleGrant.newBuilder().setGrantee(grantee).setRole(role.number()).build();
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getGrantRoleMethod(),
                id ->
                    GrantRoleRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setGrant(grant)
                        .build())
            .getNamespace());
  }
}
