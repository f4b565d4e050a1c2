/// Replication of one metadata group: the commit loop that executes commands on the leader, the
/// state machine that applies the resulting row changes on every replica, read barriers and
/// membership changes. Only this package and its subpackages depend on JRaft. Commands are opaque
/// here. Start with {@link io.skerry.metadata.raft.GroupReplica}.
@NullMarked
package io.skerry.metadata.raft;

import org.jspecify.annotations.NullMarked;
