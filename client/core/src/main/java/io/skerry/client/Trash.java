package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.UncheckedIOException;
import java.util.List;

/// What was removed from namespaces that keep such things for a while:
/// `ClusterAdmin.updateNamespace`. Everybody sees and decides about what he could take out of its
/// directory himself, then and now.
public interface Trash {
  /// What was removed from a path or from below it, newest first. The first page is fetched at
  /// once; a failure to fetch a further one is an {@link UncheckedIOException} around a {@link
  /// SkerryException}.
  Iterable<TrashedFile> list(String path) throws SkerryException;

  /// Brings something back to where it was, a directory with all that it held when it was removed.
  FileStatus restore(TrashedFile file) throws SkerryException;

  /// The same under another name in its namespace.
  FileStatus restore(TrashedFile file, String target) throws SkerryException;

  /// Removes things of one namespace for good. What is gone already, or is not the caller's to
  /// remove, is passed over.
  ///
  /// @return how many went
  long empty(String namespace, List<TrashedFile> files) throws SkerryException;
}
