package io.skerry.client.admin;

import java.time.Duration;

/// Work that the cluster does by itself and that an administrator may stop for a while.
///
/// @param name as commands take it
/// @param what it does, for people
/// @param paused how much longer it rests; zero if it does not
public record BackgroundJob(String name, String what, Duration paused) {}
