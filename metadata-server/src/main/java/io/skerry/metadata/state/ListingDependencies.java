package io.skerry.metadata.state;

import io.skerry.proto.types.InodeId;
import java.util.List;

/// What a listing was made from: the names of a directory, and inodes that they lead to.
///
/// @param index of the last entry of the log that its view showed
public record ListingDependencies(
    int namespace, InodeId directory, List<InodeId> children, long index) {
  public ListingDependencies {
    children = List.copyOf(children);
  }
}
