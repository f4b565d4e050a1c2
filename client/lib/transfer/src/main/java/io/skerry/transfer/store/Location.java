package io.skerry.transfer.store;

/// A path at which an entry may exist or be created.
///
/// @param path absolute path
/// @param parentInode the inode that the parent directory is expected to have, or 0 for any. A
///   store checks it, so that replacing an ancestor with a link cannot redirect a transfer.
/// @param parentVolume the [FileId#volume] of that inode; empty for any
public record Location(String path, long parentInode, String parentVolume) {
  /// Creates a location whose parent may be on any volume.
  public Location(String path, long parentInode) {
    this(path, parentInode, "");
  }

  /// Returns the location of an absolute path, with any parent.
  public static Location of(String path) {
    return new Location(path, 0);
  }

  /// Returns the location of a name in this directory.
  ///
  /// @param inode this directory's inode, or 0 if unknown
  public Location child(String name, long inode) {
    return new Location(path.endsWith("/") ? path + name : path + '/' + name, inode);
  }

  /// Returns the location of a name in this directory, which must have the given ID.
  public Location child(String name, FileId directory) {
    return new Location(child(name, 0).path(), directory.inode(), directory.volume());
  }

  /// Returns the path of the parent directory. The root is its own parent.
  public String parentPath() {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  @Override
  public String toString() {
    return path;
  }
}
