package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.proto.stored.SyncJobRow;
import io.skerry.proto.types.SyncJobStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Converts sync job rows to and from protobuf.
final class SyncJobRows {
  private SyncJobRows() {}

  static MessageLite message(SyncJob r) {
    SyncJobStatus status = r.status();
    SyncJobRow.Builder row =
        SyncJobRow.newBuilder()
            .setUser(r.user())
            .setId(r.id())
            .setName(status.name())
            .setDevice(status.device())
            .setPath(status.path())
            .setState(status.state().name())
            .setIntervalMillis(status.interval().toMillis())
            .setPendingFiles(status.pendingFiles())
            .setPendingBytes(status.pendingBytes())
            .setErrors(status.errors())
            .setConflicts(status.conflicts())
            .setMessage(status.message())
            .setFirstReportMillis(r.firstReportMillis())
            .setLastReportMillis(r.lastReportMillis());
    r.lastSuccessMillis().ifPresent(row::setLastSuccessMillis);
    return row.build();
  }

  static SyncJob job(SyncJobRow r) {
    return new SyncJob(
        r.getUser(),
        new SyncJobStatus(
            r.getId(),
            r.getName(),
            r.getDevice(),
            r.getPath(),
            SyncJobStatus.State.valueOf(r.getState()),
            Optional.empty(),
            Duration.ofMillis(r.getIntervalMillis()),
            r.getPendingFiles(),
            r.getPendingBytes(),
            r.getErrors(),
            r.getConflicts(),
            r.getMessage()),
        r.getFirstReportMillis(),
        r.getLastReportMillis(),
        r.hasLastSuccessMillis()
            ? OptionalLong.of(r.getLastSuccessMillis())
            : OptionalLong.empty());
  }
}
