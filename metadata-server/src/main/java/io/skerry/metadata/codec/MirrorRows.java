package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorConfig;
import io.skerry.proto.mirror.MirrorConfigInfo;
import io.skerry.proto.mirror.MirrorReportInfo;
import io.skerry.proto.mirror.MirrorRequestInfo;
import io.skerry.proto.mirror.RecoveryPointInfo;
import io.skerry.proto.stored.MirrorRow;
import java.util.Optional;

/// Converts mirror links to and from protobuf. The public methods cover the parts that requests and
/// responses share with the row.
public final class MirrorRows {
  private MirrorRows() {}

  static MessageLite message(Mirror r) {
    MirrorRow.Builder row =
        MirrorRow.newBuilder()
            .setNamespace(r.namespace())
            .setSlot(r.slot())
            .setId(r.id())
            .setName(r.name())
            .setRevision(r.revision())
            .setConfig(message(r.config()))
            .setPromoted(r.promotion().promoted())
            .setDemotionRequested(r.promotion().demotionRequested())
            .setFencePrincipal(r.fence().principal())
            .setFenceToken(r.fence().token())
            .addAllSnapshots(r.snapshots().names())
            .setDirty(r.snapshots().dirty())
            .setReportMillis(r.status().atMillis());
    r.snapshots().recoveryPoint().ifPresent(it -> row.setRecoveryPoint(message(it)));
    r.status().report().ifPresent(it -> row.setReport(message(it)));
    return row.build();
  }

  public static MirrorConfigInfo message(MirrorConfig r) {
    MirrorConfigInfo.Builder info =
        MirrorConfigInfo.newBuilder()
            .setRole(r.role().name())
            .setFreezeReason(r.freezeReason().map(Enum::name).orElse(""))
            .setEpoch(r.epoch())
            .setPeerCluster(r.peer().cluster())
            .setPeerNamespace(r.peer().namespace())
            .setPeerAddress(r.peer().address())
            .setPrincipal(r.principal())
            .setSettingsVersion(r.settings().version())
            .setPaused(r.settings().paused())
            .setIntervalMillis(r.settings().intervalMillis())
            .setBytesPerSecond(r.settings().bytesPerSecond())
            .putAllOptions(r.settings().options());
    r.request()
        .ifPresent(
            it ->
                info.getRequestBuilder()
                    .setId(it.id())
                    .setKind(it.kind().name())
                    .setState(it.state().name())
                    .setResult(it.result()));
    return info.build();
  }

  public static RecoveryPointInfo message(Mirror.RecoveryPoint r) {
    return RecoveryPointInfo.newBuilder()
        .setSnapshot(r.snapshot())
        .setSourceNanos(r.sourceNanos())
        .build();
  }

  public static MirrorReportInfo message(Mirror.Report r) {
    return MirrorReportInfo.newBuilder()
        .setLagMillis(r.lagMillis())
        .setBacklogFiles(r.backlogFiles())
        .setBacklogBytes(r.backlogBytes())
        .setConflicts(r.conflicts())
        .setDivergent(r.divergent())
        .addAllDivergentPaths(r.divergentPaths())
        .setError(r.error())
        .build();
  }

  static Row link(MirrorRow r) {
    return new Mirror(
        r.getNamespace(),
        r.getSlot(),
        r.getId(),
        r.getName(),
        r.getRevision(),
        config(r.getConfig()),
        new Mirror.Promotion(r.getPromoted(), r.getDemotionRequested()),
        new Mirror.Fence(r.getFencePrincipal(), r.getFenceToken()),
        new Mirror.Snapshots(
            r.getSnapshotsList(),
            r.hasRecoveryPoint() ? Optional.of(point(r.getRecoveryPoint())) : Optional.empty(),
            r.getDirty()),
        new Mirror.Status(
            r.hasReport() ? Optional.of(report(r.getReport())) : Optional.empty(),
            r.getReportMillis()));
  }

  /// @throws IllegalArgumentException if the name of a constant is unknown
  public static MirrorConfig config(MirrorConfigInfo r) {
    return new MirrorConfig(
        MirrorConfig.Role.valueOf(r.getRole()),
        Optional.of(r.getFreezeReason())
            .filter(it -> !it.isEmpty())
            .map(MirrorConfig.FreezeReason::valueOf),
        r.getEpoch(),
        new MirrorConfig.Remote(r.getPeerCluster(), r.getPeerNamespace(), r.getPeerAddress()),
        r.getPrincipal(),
        new MirrorConfig.Settings(
            r.getSettingsVersion(),
            r.getPaused(),
            r.getIntervalMillis(),
            r.getBytesPerSecond(),
            r.getOptionsMap()),
        r.hasRequest() ? Optional.of(request(r.getRequest())) : Optional.empty());
  }

  private static MirrorConfig.Request request(MirrorRequestInfo r) {
    return new MirrorConfig.Request(
        r.getId(),
        MirrorConfig.Request.Kind.valueOf(r.getKind()),
        MirrorConfig.Request.State.valueOf(r.getState()),
        r.getResult());
  }

  public static Mirror.RecoveryPoint point(RecoveryPointInfo r) {
    return new Mirror.RecoveryPoint(r.getSnapshot(), r.getSourceNanos());
  }

  public static Mirror.Report report(MirrorReportInfo r) {
    return new Mirror.Report(
        r.getLagMillis(),
        r.getBacklogFiles(),
        r.getBacklogBytes(),
        r.getConflicts(),
        r.getDivergent(),
        r.getDivergentPathsList(),
        r.getError());
  }
}
