package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.proto.stored.MirrorRow;
import io.skerry.proto.wire.MirrorMessages;
import java.util.Optional;

/// Converts mirror links to and from rows.
final class MirrorRows {
  private MirrorRows() {}

  static MessageLite message(Mirror r) {
    MirrorRow.Builder row =
        MirrorRow.newBuilder()
            .setNamespace(r.namespace())
            .setSlot(r.slot())
            .setId(r.id())
            .setName(r.name())
            .setRevision(r.revision())
            .setConfig(MirrorMessages.message(r.config()))
            .setPromoted(r.promotion().promoted())
            .setDemotionRequested(r.promotion().demotionRequested())
            .setFencePrincipal(r.fence().principal())
            .setFenceToken(r.fence().token())
            .addAllSnapshots(r.snapshots().names())
            .setDirty(r.snapshots().dirty())
            .setService(r.status().service())
            .setReportMillis(r.status().atMillis());
    r.snapshots().recoveryPoint().ifPresent(it -> row.setRecoveryPoint(MirrorMessages.message(it)));
    r.status().report().ifPresent(it -> row.setReport(MirrorMessages.message(it)));
    return row.build();
  }

  static Mirror link(MirrorRow r) {
    return new Mirror(
        r.getNamespace(),
        r.getSlot(),
        r.getId(),
        r.getName(),
        r.getRevision(),
        MirrorMessages.config(r.getConfig()),
        new Mirror.Promotion(r.getPromoted(), r.getDemotionRequested()),
        new Mirror.Fence(r.getFencePrincipal(), r.getFenceToken()),
        new Mirror.Snapshots(
            r.getSnapshotsList(),
            r.hasRecoveryPoint()
                ? Optional.of(MirrorMessages.point(r.getRecoveryPoint()))
                : Optional.empty(),
            r.getDirty()),
        new Mirror.Status(
            r.hasReport() ? Optional.of(MirrorMessages.report(r.getReport())) : Optional.empty(),
            r.getReportMillis(),
            r.getService()));
  }
}
