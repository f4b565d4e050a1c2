package io.skerry.storage.rpc;

import io.skerry.storage.cache.SiteCache;
import io.skerry.storage.traffic.StreamLimiter;

/// The dependencies of reads of chunks that this node does not store.
///
/// @param reads separate permits, so that a slow origin does not delay reads of replicas
public record ProxyContext(SiteCache cache, StreamLimiter reads) {}
