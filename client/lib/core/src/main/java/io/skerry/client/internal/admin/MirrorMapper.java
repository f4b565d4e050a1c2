package io.skerry.client.internal.admin;

import io.skerry.proto.wire.MirrorMessages;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorReport;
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
  private MirrorMapper() {}

  static MirrorConfigInfo config(MirrorSpec spec) {
    return MirrorMessages.message(new MirrorConfig(spec.role(), Optional.empty(), 1, spec.peer(), spec.principal(), spec.settings(), Optional.empty()));
  }

  static MirrorLink link(MirrorInfo info) {
    return new MirrorLink(
        info.getNamespace(), info.getLinkId(), info.getName(), info.getRevision(),
        MirrorMessages.config(info.getConfig()), info.getPromoted(), info.getHeld(),
        info.hasRecoveryPoint() ? Optional.of(MirrorMessages.point(info.getRecoveryPoint())) : Optional.empty(),
        status(info));
  }

  private static MirrorLink.Status status(MirrorInfo info) {
    return new MirrorLink.Status(
        MirrorMessages.report(info.getReport()),
        info.hasReportAgeMillis() ? Optional.of(Duration.ofMillis(info.getReportAgeMillis())) : Optional.empty(),
        info.getSilent());
  }
}
