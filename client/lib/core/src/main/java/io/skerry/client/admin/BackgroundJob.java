package io.skerry.client.admin;

import io.skerry.proto.types.Job;
import java.time.Duration;

/// A background job, which an administrator can pause.
///
/// @param description human-readable purpose
/// @param pausedFor remaining pause; zero if the job is not paused
public record BackgroundJob(Job name, String description, Duration pausedFor) {}
