package io.skerry.fuse.tree;

import io.skerry.client.FileSystem;
import io.skerry.client.spi.LeasedStatus;

/// The latest lookup result for a node. Valid for the same caller until its lease expires or any
/// invalidation occurs.
///
/// @param parent node ID of the directory
/// @param userFiles the caller's file system view
/// @param generation the invalidation generation when the lookup arrived
public record CachedLookup(
    long parent, String name, FileSystem userFiles, long generation, LeasedStatus result) {
  boolean isValidFor(FileSystem caller, long currentGeneration) {
    return userFiles.equals(caller)
        && generation == currentGeneration
        && result.untilNanos() - System.nanoTime() > 0;
  }
}
