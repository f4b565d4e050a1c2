package io.skerry.metadata.raft;

import io.skerry.metadata.state.Outcome;

/// The outcome of a command whose batch has been committed and applied locally.
///
/// @param index the log index of the batch; views at or after it include the command's changes
public record Committed(Outcome outcome, long index) {}
