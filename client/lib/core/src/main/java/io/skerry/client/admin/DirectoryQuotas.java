package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.Optional;

/// Quotas on directory trees. They are enforced with every change and cannot be overshot. Deleted
/// files count until they are purged. Thread-safe.
///
/// Moving a hard-linked file, or a tree of more than a few thousand files, across a quota boundary
/// fails with CROSS_NAMESPACE (`EXDEV`). A tree whose root has its own quota can be moved anywhere.
public interface DirectoryQuotas {
  /// Returns the innermost directory quota that applies to a path, if any.
  @Routed(NAMESPACE)
  Optional<DirectoryQuotaStatus> lookup(String path) throws SkerryException;

  /// Sets a directory's quota. Requires the admin role. Existing data is unaffected even if it
  /// exceeds the quota. Usage is still tracked if both limits are 0.
  ///
  /// @param directory absolute path. A tree of more than a few thousand files without a previous
  ///   quota is first scanned in the background; see [DirectoryQuotaStatus#scanning].
  /// @param bytes limit on the logical size of all files; 0 for unlimited
  /// @param inodes limit on the number of inodes; 0 for unlimited
  @Routed(NAMESPACE)
  void set(String directory, long bytes, long inodes) throws SkerryException;
}
