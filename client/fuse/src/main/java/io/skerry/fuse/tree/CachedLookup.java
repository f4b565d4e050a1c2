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
    long parent, String name, FileSystem asked, long moment, LeasedStatus found) {
  boolean answers(FileSystem asking, long now) {
    return asked == asking && moment == now && found.untilNanos() - System.nanoTime() > 0;
  }
}
