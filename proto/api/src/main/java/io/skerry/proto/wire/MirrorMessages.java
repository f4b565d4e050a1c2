package io.skerry.proto.wire;

import io.skerry.proto.mirror.MirrorConfigInfo;
import io.skerry.proto.mirror.MirrorReportInfo;
import io.skerry.proto.mirror.MirrorRequestInfo;
import io.skerry.proto.mirror.RecoveryPointInfo;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Converts the parts of a mirror link that requests, responses and rows share.
public final class MirrorMessages {
  private MirrorMessages() {}

  /// Encodes a configuration.
  public static MirrorConfigInfo message(MirrorConfig r) {
    MirrorConfigInfo.Builder info =
        MirrorConfigInfo.newBuilder()
            .setRole(r.role().name())
            .setFreezeReason(r.freezeReason().map(Enum::name).orElse(""))
            .setEpoch(r.epoch())
            .setPeerCluster(r.peer().clusterId())
            .setPeerNamespace(r.peer().namespace())
            .setPeerSite(r.peer().site())
            .setPrincipal(r.principal())
            .setSettingsVersion(r.settings().version())
            .setPaused(r.settings().paused())
            .setIntervalMillis(TimeUnit.MILLISECONDS.convert(r.settings().interval()))
            .setBytesPerSecond(r.settings().bytesPerSecond())
            .putAllOptions(r.settings().options());
    r.request()
        .ifPresent(it ->
            info.getRequestBuilder()
                .setId(it.id())
                .setKind(it.kind().name())
                .setState(it.state().name())
                .setResult(it.result()));
    return info.build();
  }

  /// Encodes a recovery point.
  public static RecoveryPointInfo message(MirrorRecoveryPoint r) {
    return RecoveryPointInfo.newBuilder()
        .setSnapshot(r.snapshot())
        .setSourceNanos(
            TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, r.sourceTime())))
        .setSourceCluster(r.sourceFeed().cluster())
        .setSourceIncarnation(r.sourceFeed().incarnation())
        .setSourceSequence(r.sourceFeed().sequence())
        .build();
  }

  /// Encodes a report, with as many paths as the cluster keeps.
  public static MirrorReportInfo message(MirrorReport r) {
    return MirrorReportInfo.newBuilder()
        .setLagMillis(TimeUnit.MILLISECONDS.convert(r.lag()))
        .setBacklogFiles(r.backlogFiles())
        .setBacklogBytes(r.backlogBytes())
        .setConflicts(r.conflicts())
        .setDivergent(r.divergent())
        .addAllDivergentPaths(r.divergentPaths().stream().limit(MirrorReport.MAX_PATHS).toList())
        .setError(r.error())
        .build();
  }

  /// Decodes a configuration.
  ///
  /// @throws IllegalArgumentException if the name of a constant is unknown
  public static MirrorConfig config(MirrorConfigInfo r) {
    return new MirrorConfig(
        MirrorConfig.Role.valueOf(r.getRole()),
        Optional.of(r.getFreezeReason())
            .filter(it -> !it.isEmpty())
            .map(MirrorConfig.FreezeReason::valueOf),
        r.getEpoch(),
        new MirrorConfig.Peer(r.getPeerCluster(), r.getPeerNamespace(), r.getPeerSite()),
        r.getPrincipal(),
        new MirrorConfig.Settings(
            r.getSettingsVersion(),
            r.getPaused(),
            Duration.ofMillis(r.getIntervalMillis()),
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

  /// Decodes a recovery point.
  public static MirrorRecoveryPoint point(RecoveryPointInfo r) {
    return new MirrorRecoveryPoint(
        r.getSnapshot(),
        Instant.EPOCH.plusNanos(r.getSourceNanos()),
        new MirrorRecoveryPoint.FeedPosition(
            r.getSourceCluster(), r.getSourceIncarnation(), r.getSourceSequence()));
  }

  /// Decodes a report.
  public static MirrorReport report(MirrorReportInfo r) {
    return new MirrorReport(
        Duration.ofMillis(r.getLagMillis()),
        r.getBacklogFiles(),
        r.getBacklogBytes(),
        r.getConflicts(),
        r.getDivergent(),
        r.getDivergentPathsList(),
        r.getError());
  }
}
