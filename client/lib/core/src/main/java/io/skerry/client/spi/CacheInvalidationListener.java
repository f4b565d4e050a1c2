package io.skerry.client.spi;

import java.util.List;

/// Receives invalidations for an external cache of this client's metadata, such as the kernel's
/// cache for a mount. That cache may serve only what a [LeasedStatus] or [CachedFiles.DentryLease]
/// covers, and only until it expires. Implementations must be thread-safe.
@FunctionalInterface
public interface CacheInvalidationListener {
  /// Invalidates everything cached under these keys. Conflicting changes are blocked until this
  /// returns or the client's delegation lease expires.
  ///
  /// @param namespace the namespace name
  /// @param keys inode IDs and invalidation keys from [CachedFiles.DentryLease]; empty for the
  ///   whole namespace
  void invalidate(String namespace, List<Long> keys);
}
