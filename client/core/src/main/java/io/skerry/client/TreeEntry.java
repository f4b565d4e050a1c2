package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// An entry of a tree that is being walked: see {@link FileSystem#walk}.
public interface TreeEntry {
  FileStatus status();

  /// Where its content is, as {@link FileReader#locations} would say; nowhere for what the caller
  /// may not read. Empty if that was not asked for, or takes opening the file: it has more than
  /// 4,096 extents.
  Optional<List<ContentLocation>> locations();

  /// What this directory holds, in byte order of the names, as of some moment since the walk began.
  /// Fails as {@link FileSystem#list} and its iterator do.
  Iterator<TreeEntry> entries() throws SkerryException;
}
