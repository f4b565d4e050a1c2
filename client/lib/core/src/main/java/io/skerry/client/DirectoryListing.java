package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.util.Iterator;
import java.util.List;

/// The entries of a directory, sorted by the bytes of their names and fetched page by page. An
/// entry that exists throughout the iteration is returned exactly once.
public interface DirectoryListing extends Iterable<FileStatus> {
  /// Returns an iterator, which is not thread-safe. If a page cannot be fetched, it throws an
  /// {@link java.io.UncheckedIOException} that wraps a [SkerryException].
  @Override
  Iterator<FileStatus> iterator();

  /// Loads all entries into memory. Intended for directories of moderate size.
  ///
  /// @throws SkerryException if a page cannot be fetched
  List<FileStatus> toList() throws SkerryException;
}
