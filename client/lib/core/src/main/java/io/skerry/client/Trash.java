package io.skerry.client;

import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;
import java.util.Optional;

/// Deleted files that can still be restored. Enable the trash with `ClusterAdmin.updateNamespace`.
/// Thread-safe.
///
/// A user can see, restore and purge an entry only with permission to remove it from its directory,
/// both at the time of deletion and now.
public interface Trash {
  /// Lists the entries deleted at or below a path, newest first. The first page is fetched eagerly.
  /// If a later page fails, the iterator throws an {@link java.io.UncheckedIOException} that wraps
  /// a [SkerryException].
  default Iterable<TrashedFile> list(String path) throws SkerryException {
    return list(path, Long.MAX_VALUE);
  }

  /// Like [#list(String)], but only the entries whose [TrashedFile#id] is below `before`, which
  /// must be positive. Older entries have lower IDs.
  @Routed(NAMESPACE)
  Iterable<TrashedFile> list(String path, long before) throws SkerryException;

  /// Restores an entry to its original path. A directory is restored with the subtree it had when
  /// deleted.
  ///
  /// @throws SkerryException ALREADY_EXISTS if the path is in use; NOT_FOUND if the entry is no
  ///   longer in the trash
  @Routed(NAMESPACE)
  FileStatus restore(TrashedFile file) throws SkerryException;

  /// Like [#restore(TrashedFile)], but to another path in the same namespace.
  @Routed(NAMESPACE)
  FileStatus restore(TrashedFile file, String target) throws SkerryException;

  /// Like [#restore(TrashedFile)] for entries of one namespace, in order and hundreds per request.
  /// Each entry fails alone.
  ///
  /// @return for each entry, its failure if it had one
  @Routed(NAMESPACE)
  List<Optional<SkerryException>> restoreAll(String namespace, List<TrashedFile> files)
      throws SkerryException;

  /// Permanently deletes entries of one namespace. Skips those that no longer exist or that the
  /// caller may not delete.
  ///
  /// @return the number of entries deleted
  @Routed(NAMESPACE)
  long purge(String namespace, List<TrashedFile> files) throws SkerryException;

  /// Like [#purge], for all entries deleted at or below a path. Not atomic.
  ///
  /// @return the number of entries deleted
  @Routed(NAMESPACE)
  long empty(String path) throws SkerryException;
}
