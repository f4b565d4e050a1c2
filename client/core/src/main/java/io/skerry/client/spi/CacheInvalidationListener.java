package io.skerry.client.spi;

import java.util.List;

/// Somebody who gives answers of this client again without asking it, such as a kernel that shows a
/// mount. Only what {@link LeasedStatus} or {@link CachedFiles.Place} allows may be kept, and no
/// longer than it says.
@FunctionalInterface
public interface CacheInvalidationListener {
  /// Forgets everything that is known of these inodes. Others may change them as soon as this
  /// returns; they wait for it, at most until the client's right to keep anything is over.
  ///
  /// @param inodes their numbers, and marks of {@link CachedFiles.Place}; empty: all of the
  ///   namespace
  void forget(String namespace, List<Long> inodes);
}
