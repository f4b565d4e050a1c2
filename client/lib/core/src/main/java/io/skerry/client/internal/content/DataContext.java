package io.skerry.client.internal.content;

import io.skerry.client.internal.blockcache.DiskBlockCache;
import io.skerry.client.internal.blockcache.MemoryBlockCache;
import io.skerry.client.internal.buffer.MemoryBudget;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.client.internal.time.OutageMonitor;
import io.skerry.transport.marshal.ArrayPool;
import java.time.Duration;
import java.util.Optional;

/// The components shared by all open files of a client.
///
/// @param frames buffer pool for outgoing ciphertext
/// @param ranges buffer pool for decrypted data
/// @param parallelism concurrent range reads per open file
/// @param callTimeout how long to retry while no replica is reachable
public record DataContext(
    ContentCalls calls,
    OpenFileLeaseRenewer leases,
    PreallocatedFiles preallocated,
    UnusedAllocationReleaser allocationReleaser,
    StorageNodeTracker nodes,
    MemoryBudget budget,
    ArrayPool frames,
    ArrayPool ranges,
    Optional<DiskBlockCache> diskCache,
    Optional<MemoryBlockCache> memoryCache,
    int parallelism,
    Duration callTimeout,
    OutageMonitor outages) {
  /// Returns a context that sends requests through `other`, for impersonation.
  public DataContext with(ContentCalls other) {
    return new DataContext(
        other,
        leases,
        preallocated,
        allocationReleaser,
        nodes,
        budget,
        frames,
        ranges,
        diskCache,
        memoryCache,
        parallelism,
        callTimeout,
        outages);
  }
}
