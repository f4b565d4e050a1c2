package io.skerry.client.internal.admin;

import io.grpc.MethodDescriptor;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorReport;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.CreateMirrorRequest;
import io.skerry.proto.rpc.GetMirrorRequest;
import io.skerry.proto.rpc.ListMirrorsRequest;
import io.skerry.proto.rpc.MirrorMutation;
import io.skerry.proto.rpc.MirrorServiceGrpc;
import io.skerry.proto.rpc.MirrorSnapshotRequest;
import io.skerry.proto.rpc.ReportMirrorRequest;
import io.skerry.proto.rpc.RetainMirrorSnapshotsRequest;
import io.skerry.proto.rpc.UpdateMirrorRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Implements [Mirrors] with requests to the leader of each namespace's metadata group.
final class MirrorCalls implements Mirrors {
  private final MetadataCalls calls;
  private final long fence;

  MirrorCalls(MetadataCalls calls) {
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
    var request =
        UpdateMirrorRequest.newBuilder()
            .setRevision(changed.revision())
            .setConfig(MirrorMapper.config(changed));
    return MirrorMapper.link(
        mutate(
            changed.namespace(),
            changed.id(),
            MirrorServiceGrpc.getUpdateMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public MirrorLink acquire(String namespace, String id) throws SkerryException {
    return MirrorMapper.link(
        mutate(namespace, id, MirrorServiceGrpc.getAcquireMirrorMethod(), it -> it));
  }

  @Override
  public MirrorLink.RecoveryPoint createSnapshot(String namespace, String id, Set<String> retained)
      throws SkerryException {
    var request = MirrorSnapshotRequest.newBuilder().addAllRetained(retained);
    return MirrorMapper.point(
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
      String namespace, String id, MirrorLink.RecoveryPoint point, Set<String> retained)
      throws SkerryException {
    var request = RetainMirrorSnapshotsRequest.newBuilder().addAllRetained(retained);
    request
        .getRecoveryPointBuilder()
        .setSnapshot(point.snapshot())
        .setSourceNanos(
            TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, point.sourceTime())));
    return retain(namespace, id, request);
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
  public MirrorLink report(String namespace, String id, MirrorReport report)
      throws SkerryException {
    var request = ReportMirrorRequest.newBuilder().setReport(MirrorMapper.report(report));
    return MirrorMapper.link(
        mutate(
            namespace,
            id,
            MirrorServiceGrpc.getReportMirrorMethod(),
            it -> request.setLink(it).build()));
  }

  @Override
  public void delete(String namespace, String id) throws SkerryException {
    mutate(namespace, id, MirrorServiceGrpc.getDeleteMirrorMethod(), it -> it);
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
