/// Cluster membership and liveness: heartbeats, failure detection, Raft membership changes and
/// leader placement. Liveness is tracked in the root group leader's memory; the resulting decisions
/// are committed as commands. Start with {@link io.skerry.metadata.membership.HeartbeatTracker}.
@NullMarked
package io.skerry.metadata.membership;

import org.jspecify.annotations.NullMarked;
