package io.skerry.client.spi;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.Collection;
import java.util.Set;

/// An extension of `FileSystem` that tells entries that were moved from those that were deleted,
/// even if the caller may not see where they are. Thread-safe.
public interface LinkedInodes {
  /// Returns the inode IDs that have a name outside the trash. A file with several hard links
  /// always counts. Sends one request per 1,000 IDs.
  ///
  /// @param path any entry in the namespace of the inodes
  /// @throws SkerryException NOT_FOUND or PERMISSION_DENIED if `path` cannot be looked up
  @Routed(NAMESPACE)
  Set<Long> find(String path, Collection<Long> inodes) throws SkerryException;
}
