package io.skerry.metadata.rules.lock;

import io.skerry.metadata.model.session.Lock;

/// A request for an advisory lock.
///
/// @param process the owner's process ID, reported to conflicting clients; 0 if unknown
public record LockRequest(Lock.Owner owner, Lock.Range range, boolean exclusive, int process) {}
