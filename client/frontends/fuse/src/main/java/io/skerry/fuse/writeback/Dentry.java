package io.skerry.fuse.writeback;

import io.skerry.fuse.tree.Node;

/// A name in a directory. Comparable so that hash maps stay fast when names collide.
///
/// @param parent the inode ID of the directory
public record Dentry(long parent, String name) implements Comparable<Dentry> {
  /// Returns the entry with this name in a directory.
  public static Dentry of(Node parent, String name) {
    return new Dentry(parent.inode(), name);
  }

  @Override
  public int compareTo(Dentry other) {
    int order = Long.compare(parent, other.parent);
    return order != 0 ? order : name.compareTo(other.name);
  }
}
