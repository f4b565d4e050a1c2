package io.skerry.client.internal.admin;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.proto.mirror.MirrorConfigInfo;
import io.skerry.proto.rpc.MirrorInfo;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.wire.MirrorMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Converts mirror links to and from protobuf.
final class MirrorMapper {
  private MirrorMapper() {}

  static MirrorConfigInfo config(MirrorSpec spec) {
    return MirrorMessages.message(
        new MirrorConfig(
            spec.role(),
            Optional.empty(),
            1,
            spec.peer(),
            spec.principal(),
            spec.settings(),
            Optional.empty()));
  }

  static MirrorLink link(MirrorInfo info) {
    return new MirrorLink(
        info.getNamespace(),
        info.getLinkId(),
        info.getName(),
        info.getRevision(),
        MirrorMessages.config(info.getConfig()),
        info.getPromoted(),
        info.getHeld(),
        info.hasRecoveryPoint()
            ? Optional.of(MirrorMessages.point(info.getRecoveryPoint()))
            : Optional.empty(),
        status(info));
  }

  private static MirrorLink.Status status(MirrorInfo info) {
    return new MirrorLink.Status(
        MirrorMessages.report(info.getReport()),
        info.hasReportAgeMillis()
            ? Optional.of(Duration.ofMillis(info.getReportAgeMillis()))
            : Optional.empty(),
        info.getSilent(),
        info.getService(),
        info.getPartnerNamespaces(),
        Instant.ofEpochMilli(info.getPairedMillis()),
        info.getNoticesList(),
        info.getOmissionsList());
  }
}
