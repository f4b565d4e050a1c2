package io.skerry.client.internal.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorIdentity;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.mirror.SignedStatement;
import io.skerry.proto.rpc.AcquireMirrorRequest;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CopyMirrorSnapshotsRequest;
import io.skerry.proto.rpc.CreateLaterMirrorRequest;
import io.skerry.proto.rpc.CreateLaterTokenRequest;
import io.skerry.proto.rpc.CreateMirrorRequest;
import io.skerry.proto.rpc.EndMirrorPairingRequest;
import io.skerry.proto.rpc.GetMirrorRequest;
import io.skerry.proto.rpc.ListMirrorIdentitiesRequest;
import io.skerry.proto.rpc.ListMirrorsRequest;
import io.skerry.proto.rpc.MirrorIdentityInfo;
import io.skerry.proto.rpc.MirrorMutation;
import io.skerry.proto.rpc.MirrorServiceGrpc;
import io.skerry.proto.rpc.MirrorSnapshotRequest;
import io.skerry.proto.rpc.ReportMirrorRequest;
import io.skerry.proto.rpc.RetainMirrorSnapshotsRequest;
import io.skerry.proto.rpc.RevokeMirrorIdentityRequest;
import io.skerry.proto.rpc.UpdateMirrorRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SnapshotOriginal;
import io.skerry.proto.wire.MirrorMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Implements [Mirrors] with requests to the leader of each namespace's metadata group.
final class MirrorCalls implements Mirrors {
  private final MetadataCalls calls;
  private final ClusterAdmin cluster;
  private final long fence;

  MirrorCalls(MetadataCalls calls, ClusterAdmin cluster) {
    this.cluster = cluster;
    this.calls = calls;
    this.fence = calls.sessions().mirrorFence();
  }

  @Override
  public List<MirrorLink> list() throws SkerryException {
    return list("");
  }

  @Override
  public List<MirrorLink> list(String namespace) throws SkerryException {
    var request = ListMirrorsRequest.newBuilder().setNamespace(namespace).setMirrorFence(fence);
    return calls
        .queryGroup(namespace, MirrorServiceGrpc.getListMirrorsMethod(), request.build())
        .getLinksList()
        .stream()
        .map(MirrorMapper::link)
        .toList();
  }

  @Override
  public MirrorLink get(String namespace, String id) throws SkerryException {
    var request =
        GetMirrorRequest.newBuilder().setNamespace(namespace).setLinkId(id).setMirrorFence(fence);
    return MirrorMapper.link(
        calls.queryGroup(namespace, MirrorServiceGrpc.getGetMirrorMethod(), request.build()));
  }

  @Override
  public MirrorLink create(MirrorSpec spec) throws SkerryException {
    var request =
        CreateMirrorRequest.newBuilder()
            .setName(spec.name())
            .setConfig(MirrorMapper.config(spec))
            .setLeaf(spec.leaf())
            .setAllowLeavingSites(spec.allowLeavingSites());
    return MirrorMapper.link(
        mutate(
            spec.namespace(),
            spec.id(),
            MirrorServiceGrpc.getCreateMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public MirrorLink update(MirrorLink changed) throws SkerryException {
    return update(changed, UpdateMirrorRequest.newBuilder());
  }

  @Override
  public MirrorLink update(MirrorLink changed, byte[] partnerRole) throws SkerryException {
    try {
      return update(
          changed,
          UpdateMirrorRequest.newBuilder().setPartnerRole(SignedStatement.parseFrom(partnerRole)));
    } catch (InvalidProtocolBufferException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", "the statement is malformed", e);
    }
  }

  private MirrorLink update(MirrorLink changed, UpdateMirrorRequest.Builder request)
      throws SkerryException {
    request.setRevision(changed.revision()).setConfig(MirrorMessages.message(changed.config()));
    return MirrorMapper.link(
        mutate(
            changed.namespace(),
            changed.id(),
            MirrorServiceGrpc.getUpdateMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public byte[] stateRole(String namespace, String id) throws SkerryException {
    var request =
        GetMirrorRequest.newBuilder().setNamespace(namespace).setLinkId(id).setSignRole(true);
    return calls
        .queryGroup(namespace, MirrorServiceGrpc.getGetMirrorMethod(), request.build())
        .getSignedRole()
        .toByteArray();
  }

  @Override
  public MirrorLink acquire(String namespace, String id, String service) throws SkerryException {
    var request = AcquireMirrorRequest.newBuilder().setService(service);
    return MirrorMapper.link(
        mutate(
            namespace,
            id,
            MirrorServiceGrpc.getAcquireMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public MirrorRecoveryPoint createSnapshot(String namespace, String id, Set<String> retained)
      throws SkerryException {
    var request = MirrorSnapshotRequest.newBuilder().addAllRetained(retained);
    return MirrorMessages.point(
        mutate(
            namespace,
            id,
            MirrorServiceGrpc.getCreateMirrorSnapshotMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public void releaseSnapshots(String namespace, String id, Set<String> retained)
      throws SkerryException {
    retain(namespace, id, RetainMirrorSnapshotsRequest.newBuilder().addAllRetained(retained));
  }

  @Override
  public MirrorLink commitRecoveryPoint(
      String namespace, String id, MirrorRecoveryPoint point, Set<String> retained)
      throws SkerryException {
    var request = RetainMirrorSnapshotsRequest.newBuilder().addAllRetained(retained);
    return retain(namespace, id, request.setRecoveryPoint(MirrorMessages.message(point)));
  }

  private MirrorLink retain(
      String namespace, String id, RetainMirrorSnapshotsRequest.Builder request)
      throws SkerryException {
    return MirrorMapper.link(
        mutate(
            namespace,
            id,
            MirrorServiceGrpc.getRetainMirrorSnapshotsMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public void copySnapshot(String namespace, String id, SnapshotOriginal original)
      throws SkerryException {
    copySnapshots(namespace, id, List.of(original), /* complete= */ false);
  }

  @Override
  public void followSnapshots(String namespace, String id, List<SnapshotOriginal> originals)
      throws SkerryException {
    copySnapshots(namespace, id, originals, /* complete= */ true);
  }

  private void copySnapshots(
      String namespace, String id, List<SnapshotOriginal> originals, boolean complete)
      throws SkerryException {
    var request = CopyMirrorSnapshotsRequest.newBuilder().setComplete(complete);
    for (SnapshotOriginal original : originals) {
      request
          .addOriginalsBuilder()
          .setName(original.name())
          .setCreatedNanos(original.createdNanos())
          .setSchedule(original.schedule())
          .setLockedUntilMillis(original.lockedUntilMillis());
    }
    mutate(
        namespace,
        id,
        MirrorServiceGrpc.getCopyMirrorSnapshotsMethod(),
        it -> request.setLink(it).build());
  }

  @Override
  public MirrorLink report(String namespace, String id, MirrorReport report)
      throws SkerryException {
    var request = ReportMirrorRequest.newBuilder().setReport(MirrorMessages.message(report));
    return MirrorMapper.link(
        mutate(
            namespace,
            id,
            MirrorServiceGrpc.getReportMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public void delete(String namespace, String id) throws SkerryException {
    String principal = get(namespace, id).principal();
    boolean own = cluster.whoAmI().role().equals(Optional.of(Role.MIRROR));
    // Where possible, revoke first: after a crash, only the row would remember the identity.
    if (!own && MirrorAccount.parse(principal).isPresent()) {
      revoke(principal, /* linkDeleted= */ true);
    }
    mutate(namespace, id, MirrorServiceGrpc.getDeleteMirrorMethod(), it -> it);
    if (own) {
      revoke(principal, /* linkDeleted= */ true);
    }
  }

  @Override
  public String createToken(String namespace, Duration ttl) throws SkerryException {
    return cluster.createJoinToken(Role.MIRROR, namespace, "", "", ttl);
  }

  @Override
  public String createTokenForAll(String namespace, Duration ttl) throws SkerryException {
    var request =
        AccountAdminCalls.tokenRequest(Role.MIRROR, namespace, "", "", ttl)
            .setLaterNamespaces(true);
    return calls
        .administer(ClusterServiceGrpc.getCreateTokenMethod(), id -> request.setId(id).build())
        .getToken();
  }

  @Override
  public Map<String, String> laterNamespaces(String namespace, String id) throws SkerryException {
    var request = GetMirrorRequest.newBuilder().setNamespace(namespace).setLinkId(id).build();
    return new TreeMap<>(
        calls
            .queryGroup(namespace, MirrorServiceGrpc.getListLaterNamespacesMethod(), request)
            .getLinkIdsMap());
  }

  @Override
  public String createLaterToken(String id, String later) throws SkerryException {
    var sponsor = MirrorMutation.newBuilder().setLinkId(id);
    var request = CreateLaterTokenRequest.newBuilder().setNamespace(later);
    return calls
        .administer(
            MirrorServiceGrpc.getCreateLaterTokenMethod(),
            it -> request.setSponsor(sponsor.setId(it)).build())
        .getToken();
  }

  @Override
  public MirrorLink createLater(String namespace, String id, boolean leaf) throws SkerryException {
    var request = CreateLaterMirrorRequest.newBuilder().setLeaf(leaf);
    return MirrorMapper.link(
        mutate(
            namespace,
            id,
            MirrorServiceGrpc.getCreateLaterMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public List<MirrorIdentity> identities() throws SkerryException {
    var reply =
        calls.queryCluster(
            ClusterServiceGrpc.getListMirrorIdentitiesMethod(),
            ListMirrorIdentitiesRequest.getDefaultInstance());
    return reply.getIdentitiesList().stream().map(MirrorCalls::identity).toList();
  }

  private static MirrorIdentity identity(MirrorIdentityInfo info) {
    MirrorAccount account = MirrorAccount.parse(info.getName()).orElseThrow();
    return new MirrorIdentity(
        account.principal(),
        account.namespace(),
        Optional.of(info.getTokenExpiresAtMillis())
            .filter(it -> it > 0)
            .map(Instant::ofEpochMilli));
  }

  @Override
  public void revoke(String principal) throws SkerryException {
    revoke(principal, /* linkDeleted= */ false);
  }

  private void revoke(String principal, boolean linkDeleted) throws SkerryException {
    var request =
        RevokeMirrorIdentityRequest.newBuilder()
            .setPrincipal(principal)
            .setLinkDeleted(linkDeleted);
    calls.administer(
        ClusterServiceGrpc.getRevokeMirrorIdentityMethod(), id -> request.setId(id).build());
  }

  @Override
  public void endPairing() throws SkerryException {
    calls.administer(
        ClusterServiceGrpc.getEndMirrorPairingMethod(),
        id -> EndMirrorPairingRequest.newBuilder().setId(id).build());
  }

  private <Q, R> R mutate(
      String namespace,
      String id,
      MethodDescriptor<Q, R> method,
      Function<MirrorMutation, Q> request)
      throws SkerryException {
    var link = MirrorMutation.newBuilder().setNamespace(namespace).setLinkId(id);
    try {
      return calls.administer(namespace, method, it -> request.apply(link.setId(it).build()));
    } finally {
      calls.invalidateUndelegated(namespace);
    }
  }
}
