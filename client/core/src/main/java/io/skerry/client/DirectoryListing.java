package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;

/// The entries of a directory in byte order of their names, fetched page by page. An entry that is
/// there from the first page to the last is seen exactly once.
public interface DirectoryListing extends Iterable<FileStatus> {
  /// A failure to fetch a further page is an {@link UncheckedIOException} around a {@link
  /// SkerryException}.
  @Override
  Iterator<FileStatus> iterator();

  /// All entries at once, for directories known to be of moderate size.
  List<FileStatus> toList() throws SkerryException;
}
