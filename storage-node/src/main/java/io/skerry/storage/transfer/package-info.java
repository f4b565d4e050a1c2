/// Fetches missing replicas from other nodes, rebuilds lost shards, and manages the node's outgoing
/// connections. Start with {@link io.skerry.storage.transfer.ChunkFetcher}.
@NullMarked
package io.skerry.storage.transfer;

import org.jspecify.annotations.NullMarked;
