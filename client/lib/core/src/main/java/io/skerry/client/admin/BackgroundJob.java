package io.skerry.client.admin;

import java.time.Duration;

/// A background job, which an administrator can pause.
///
/// @param name the name accepted by [ClusterAdmin#pauseJob]
/// @param description human-readable purpose
/// @param pausedFor remaining pause; zero if the job is not paused
public record BackgroundJob(String name, String description, Duration pausedFor) {}
