package io.skerry.fuse.writeback;

import io.skerry.fuse.tree.Node;
import java.util.List;

/// The inodes and names that a request to the cluster depends on.
///
/// @param inodes inode IDs
public record Footprint(Access access, List<Long> inodes, List<Dentry> entries) {
  /// How the request uses them.
  public enum Access {
    /// Reads attributes, or looks up a name.
    READ,
    /// Reads the entries of a directory with their attributes.
    LIST,
    /// Opens a file, whose state is then kept with its handles.
    OPEN,
    /// Changes them, and so must be ordered after all queued changes.
    MODIFY
  }

  /// Returns the footprint of a request on one inode.
  public static Footprint of(Access access, Node node) {
    return new Footprint(access, List.of(node.inode()), List.of());
  }

  /// Returns the footprint of a request on one name.
  public static Footprint of(Access access, Node parent, String name) {
    return new Footprint(access, List.of(), List.of(Dentry.of(parent, name)));
  }
}
