/// On-disk storage of a Raft log. Segment files are preallocated, written sequentially and
/// recycled, so that a sync writes only entry data. Start with {@link
/// io.skerry.metadata.raft.log.EntryLog}; `RaftLogStorage` adapts it to JRaft.
@NullMarked
package io.skerry.metadata.raft.log;

import org.jspecify.annotations.NullMarked;
