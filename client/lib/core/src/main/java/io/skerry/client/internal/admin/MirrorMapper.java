package io.skerry.client.internal.admin;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorReport;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.proto.mirror.MirrorConfigInfo;
import io.skerry.proto.mirror.MirrorReportInfo;
import io.skerry.proto.mirror.MirrorRequestInfo;
import io.skerry.proto.mirror.RecoveryPointInfo;
import io.skerry.proto.rpc.MirrorInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Converts mirror links to and from protobuf.
final class MirrorMapper {
  /// The cluster keeps no more than this.
  private static final int MAX_PATHS = 20;

  private MirrorMapper() {}

  static MirrorConfigInfo config(MirrorSpec spec) {
    return config(spec.peer(), spec.settings())
        .setRole(spec.role().name())
        .setEpoch(1)
        .setPrincipal(spec.principal())
        .build();
  }

  static MirrorConfigInfo config(MirrorLink link) {
    MirrorConfigInfo.Builder info =
        config(link.peer(), link.settings())
            .setRole(link.role().name())
            .setFreezeReason(link.freezeReason().map(Enum::name).orElse(""))
            .setEpoch(link.epoch())
            .setPrincipal(link.principal());
    link.request()
        .ifPresent(
            it ->
                info.getRequestBuilder()
                    .setId(it.id())
                    .setKind(it.kind().name())
                    .setState(it.state().name())
                    .setResult(it.result()));
    return info.build();
  }

  private static MirrorConfigInfo.Builder config(
      MirrorLink.Peer peer, MirrorLink.Settings settings) {
    return MirrorConfigInfo.newBuilder()
        .setPeerCluster(peer.clusterId())
        .setPeerNamespace(peer.namespace())
        .setPeerAddress(peer.address())
        .setSettingsVersion(settings.version())
        .setPaused(settings.paused())
        .setIntervalMillis(TimeUnit.MILLISECONDS.convert(settings.interval()))
        .setBytesPerSecond(settings.bytesPerSecond())
        .putAllOptions(settings.options());
  }

  static MirrorReportInfo report(MirrorReport report) {
    return MirrorReportInfo.newBuilder()
        .setLagMillis(TimeUnit.MILLISECONDS.convert(report.lag()))
        .setBacklogFiles(report.backlogFiles())
        .setBacklogBytes(report.backlogBytes())
        .setConflicts(report.conflicts())
        .setDivergent(report.divergent())
        .addAllDivergentPaths(report.divergentPaths().stream().limit(MAX_PATHS).toList())
        .setError(report.error())
        .build();
  }

  static MirrorLink link(MirrorInfo info) {
    MirrorConfigInfo config = info.getConfig();
    return new MirrorLink(
        info.getNamespace(),
        info.getLinkId(),
        info.getName(),
        info.getRevision(),
        MirrorLink.Role.valueOf(config.getRole()),
        Optional.of(config.getFreezeReason())
            .filter(it -> !it.isEmpty())
            .map(MirrorLink.FreezeReason::valueOf),
        config.getEpoch(),
        new MirrorLink.Peer(
            config.getPeerCluster(), config.getPeerNamespace(), config.getPeerAddress()),
        config.getPrincipal(),
        new MirrorLink.Settings(
            config.getSettingsVersion(),
            config.getPaused(),
            Duration.ofMillis(config.getIntervalMillis()),
            config.getBytesPerSecond(),
            config.getOptionsMap()),
        config.hasRequest() ? Optional.of(request(config.getRequest())) : Optional.empty(),
        info.getPromoted(),
        info.getHeld(),
        info.hasRecoveryPoint() ? Optional.of(point(info.getRecoveryPoint())) : Optional.empty(),
        status(info));
  }

  static MirrorLink.RecoveryPoint point(RecoveryPointInfo info) {
    return new MirrorLink.RecoveryPoint(
        info.getSnapshot(), Instant.EPOCH.plusNanos(info.getSourceNanos()));
  }

  private static MirrorLink.Request request(MirrorRequestInfo info) {
    return new MirrorLink.Request(
        info.getId(),
        MirrorLink.Request.Kind.valueOf(info.getKind()),
        MirrorLink.Request.State.valueOf(info.getState()),
        info.getResult());
  }

  private static MirrorLink.Status status(MirrorInfo info) {
    MirrorReportInfo report = info.getReport();
    return new MirrorLink.Status(
        new MirrorReport(
            Duration.ofMillis(report.getLagMillis()),
            report.getBacklogFiles(),
            report.getBacklogBytes(),
            report.getConflicts(),
            report.getDivergent(),
            report.getDivergentPathsList(),
            report.getError()),
        info.hasReportAgeMillis()
            ? Optional.of(Duration.ofMillis(info.getReportAgeMillis()))
            : Optional.empty(),
        info.getSilent());
  }
}
