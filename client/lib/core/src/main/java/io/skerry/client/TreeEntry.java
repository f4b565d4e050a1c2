package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// An entry returned by [FileSystem#walk].
public interface TreeEntry {
  /// Returns the entry's attributes.
  FileStatus status();

  /// Returns the storage locations, like [FileReader#locations], or an empty list if the caller may
  /// not read the file. Absent if locations were not requested, or if the file has more than 4,096
  /// extents and must be opened instead.
  Optional<List<ContentLocation>> locations();

  /// Returns this directory's entries in byte order of their names, as of some time since the walk
  /// started. Fails like [FileSystem#list] and its iterator, and with STALE if the directory or an
  /// ancestor has been replaced.
  Iterator<TreeEntry> entries() throws SkerryException;
}
