package io.skerry.client.admin;

import io.skerry.proto.types.Job;
import java.time.Duration;

/// A background job, which an administrator can pause.
///
/// @param description human-readable purpose
/// @param pausedFor remaining pause; zero if no administrator has paused the job
/// @param pausedByRollback whether it is paused until [Rollbacks#acknowledge] is called
public record BackgroundJob(
    Job name, String description, Duration pausedFor, boolean pausedByRollback) {}
