package io.skerry.client.admin;

import io.skerry.proto.types.SyncJobStatus;
import java.time.Duration;

/// A sync job as the cluster knows it. Ages are measured with the cluster's clock. Immutable.
///
/// @param user the user who reported the job
/// @param status the last report, with [SyncJobStatus#sinceLastSuccess] as of the listing
/// @param sinceLastReport age of that report
/// @param overdue whether the job has gone without a success for twice its interval plus five
///   minutes and is not paused; one that never succeeded counts from its first report
public record ReportedSyncJob(
    String user, SyncJobStatus status, Duration sinceLastReport, boolean overdue) {}
