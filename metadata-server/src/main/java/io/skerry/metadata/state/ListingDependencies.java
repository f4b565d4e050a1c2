package io.skerry.metadata.state;

import io.skerry.proto.types.InodeId;
import java.util.List;

/// The rows that a listing depends on: a directory's entries and their inodes.
///
/// @param index the applied Raft index of the snapshot that was listed
public record ListingDependencies(
    int namespace, InodeId directory, List<InodeId> children, long index) {
  public ListingDependencies {
    children = List.copyOf(children);
  }
}
