package io.skerry.proto.wire;

import io.skerry.proto.rpc.SyncJobReport;
import io.skerry.proto.types.SyncJobStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Converts the status of a sync job to and from its message.
public final class SyncJobMessages {
  private SyncJobMessages() {}

  /// Encodes a status.
  public static SyncJobReport message(SyncJobStatus status) {
    SyncJobReport.Builder report =
        SyncJobReport.newBuilder()
            .setJobId(status.id())
            .setName(status.name())
            .setDevice(status.device())
            .setPath(status.path())
            .setState(WireEnum.SYNC_JOB_STATE.encode(status.state()))
            .setIntervalMillis(TimeUnit.MILLISECONDS.convert(status.interval()))
            .setPendingFiles(status.pendingFiles())
            .setPendingBytes(status.pendingBytes())
            .setErrors(status.errors())
            .setConflicts(status.conflicts())
            .setMessage(status.message());
    status
        .sinceLastSuccess()
        .ifPresent(age -> report.setSuccessAgeMillis(TimeUnit.MILLISECONDS.convert(age)));
    return report.build();
  }

  /// Decodes a status.
  ///
  /// @throws IllegalArgumentException if the state is unknown
  public static SyncJobStatus status(SyncJobReport report) {
    return new SyncJobStatus(
        report.getJobId(),
        report.getName(),
        report.getDevice(),
        report.getPath(),
        WireEnum.SYNC_JOB_STATE.decode(report.getState()),
        report.hasSuccessAgeMillis()
            ? Optional.of(Duration.ofMillis(report.getSuccessAgeMillis()))
            : Optional.empty(),
        Duration.ofMillis(report.getIntervalMillis()),
        report.getPendingFiles(),
        report.getPendingBytes(),
        report.getErrors(),
        report.getConflicts(),
        report.getMessage());
  }
}
