package io.skerry.client.metadata;

import io.skerry.client.NamespaceSpec;
import io.skerry.client.NamespaceStatus;
import io.skerry.client.SkerryException;
import io.skerry.client.UpgradeStatus;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.ListNamespacesRequest;
import io.skerry.proto.rpc.NameList;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NamespacePatch;
import io.skerry.proto.rpc.RecodeRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.UpdateNamespaceRequest;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NamespaceUpdate;
import java.util.List;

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

  public NamespaceStatus updateNamespace(List<String> names, NamespaceUpdate update)
      throws SkerryException {
    UpdateNamespaceRequest template =
        UpdateNamespaceRequest.newBuilder()
            .addAllNamespaces(names)
            .setPatch(encode(update))
            .build();
    return ClusterTranslation.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getUpdateNamespaceMethod(),
                id -> template.toBuilder().setId(id).build())
            .getNamespace());
  }

  private static NamespacePatch encode(NamespaceUpdate update) {
    NamespacePatch.Builder patch = NamespacePatch.newBuilder();
    update.replicas().ifPresent(patch::setReplicas);
    update.minReplicas().ifPresent(patch::setMinReplicas);
    update
        .sites()
        .ifPresent(it -> patch.setSites(NameList.newBuilder().addAllNames(it.ofCopies())));
    update.erasureCoding().map(Coding::toString).ifPresent(patch::setErasureCoding);
    if (update.disableErasureCoding()) {
      patch.setErasureCoding("");
    }
    update.erasureCodingAfter().ifPresent(it -> patch.setErasureCodingAfterSeconds(it.toSeconds()));
    update.compression().map(Compression::number).ifPresent(patch::setCompression);
    update.inlineThreshold().ifPresent(patch::setInlineThreshold);
    update.trash().ifPresent(it -> patch.setTrashSeconds(it.toSeconds()));
    update.quotaBytes().ifPresent(patch::setQuotaBytes);
    update.quotaInodes().ifPresent(patch::setQuotaInodes);
    update.leaderSite().ifPresent(patch::setLeaderSite);
    update.voters().ifPresent(it -> patch.setVoters(NameList.newBuilder().addAllNames(it)));
    return patch.build();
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
