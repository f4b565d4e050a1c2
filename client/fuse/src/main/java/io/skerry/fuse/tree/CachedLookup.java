package io.skerry.fuse.tree;

import io.skerry.client.FileSystem;
import io.skerry.client.spi.LeasedStatus;

/// What was answered last for a name of a node, and to whom. Right as long as its time lasts and
/// nothing was taken back since.
///
/// @param parent number of the directory
/// @param asked the files as the caller may use them
/// @param moment how often something had been taken back when it was asked for
public record CachedLookup(
    long parent, String name, FileSystem asked, long moment, LeasedStatus found) {
  /// Whether it answers the same question now.
  boolean answers(FileSystem asking, long now) {
    return asked == asking && moment == now && found.untilNanos() - System.nanoTime() > 0;
  }
}
