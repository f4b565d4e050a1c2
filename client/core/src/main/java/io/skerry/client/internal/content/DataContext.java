package io.skerry.client.internal.content;

import io.skerry.client.internal.blockcache.DiskBlockCache;
import io.skerry.client.internal.blockcache.MemoryBlockCache;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.transport.marshal.ArrayPool;
import java.time.Duration;
import java.util.Optional;

/// What all open files of a client share.
///
/// @param frames arrays of what is written, sealed
/// @param ranges arrays of what is read, opened
/// @param kept what was read before
/// @param memory what was read here and there
/// @param parallelism ranges fetched at once for each open file
/// @param callTimeout how long a file keeps trying when no copy can be reached
public record DataContext(
    ContentCalls calls,
    OpenFileLeaseRenewer open,
    PreallocatedFiles prepared,
    UnusedAllocationReleaser leftovers,
    BatchWriters batches,
    StorageNodeTracker nodes,
    MemoryBudget budget,
    ArrayPool frames,
    ArrayPool ranges,
    Optional<DiskBlockCache> kept,
    Optional<MemoryBlockCache> memory,
    int parallelism,
    Duration callTimeout) {
  /// The same with calls that are made for somebody else.
  public DataContext with(ContentCalls other) {
    return new DataContext(
        other,
        open,
        prepared,
        leftovers,
        batches,
        nodes,
        budget,
        frames,
        ranges,
        kept,
        memory,
        parallelism,
        callTimeout);
  }
}
