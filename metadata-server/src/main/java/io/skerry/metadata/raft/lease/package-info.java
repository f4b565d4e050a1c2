/// Leader leases, which let a leader serve linearizable reads without a quorum round. Contains the
/// lease and election timing rules as pure functions, and the per-group state that the transport
/// updates. Independent of JRaft; the clock is injected. Start with {@link
/// io.skerry.metadata.raft.lease.LeaderLeaseTracker}.
@NullMarked
package io.skerry.metadata.raft.lease;

import org.jspecify.annotations.NullMarked;
