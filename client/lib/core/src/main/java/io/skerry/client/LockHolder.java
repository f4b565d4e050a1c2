package io.skerry.client;

/// The holder of a conflicting lock.
///
/// @param lock the lock, with the owner and process ID that its client reported
/// @param local whether this client holds it
/// @param principal the holder's identity, such as `user/alice`; empty if its session is ending
public record LockHolder(LockSpec lock, boolean local, String principal) {}
