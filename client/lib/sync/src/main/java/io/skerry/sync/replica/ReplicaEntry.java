package io.skerry.sync.replica;

import io.skerry.sync.EntryType;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import java.time.Instant;
import java.util.List;

/// A file, directory or symbolic link in a replica.
///
/// @param path relative to the replica's root
/// @param type the kind of entry
/// @param size the size of a file in bytes; otherwise 0
/// @param modified the modification time of a file; otherwise the epoch
/// @param version identifies a file's content for a conditional write. Versions survive restarts,
///   are not ordered, and have no meaning in another replica.
public record ReplicaEntry(String path, EntryType type, long size, Instant modified, long version) {
  /// The version of a file that does not exist.
  public static final long ABSENT = 0;

  /// Returns the last component of the path.
  public String name() {
    return TreePath.name(path);
  }

  static ReplicaEntry of(String path, Entry entry) {
    Instant modified = Instant.EPOCH.plusNanos(entry.attributes().mtime());
    return new ReplicaEntry(
        path, entry.type().toEntryType(), entry.size(), modified, entry.stamp());
  }

  static List<ReplicaEntry> list(ReplicaTree tree, String directory) {
    return tree.list(directory).entrySet().stream()
        .map(child -> of(TreePath.child(directory, child.getKey()), child.getValue()))
        .toList();
  }
}
