package io.skerry.client;

import java.util.List;

/// The storage location of a byte range of a file.
///
/// @param position byte offset in the file
/// @param length length in bytes
/// @param nodes the nodes assigned a replica, unordered; empty for holes and for inline files,
///   which are stored by the metadata service
/// @param hole whether the range is unallocated and reads as zeros
public record ContentLocation(long position, long length, List<StorageNode> nodes, boolean hole) {
  public ContentLocation {
    nodes = List.copyOf(nodes);
  }

  /// A storage node.
  ///
  /// @param address host:port
  public record StorageNode(String name, String address, String site) {}
}
