package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.Operation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts what this mount has changed, so that a listing can tell whether it is behind.
final class LocalChangeCounter {
  /// Directories share so many counters.
  private static final int COUNTERS = 1_024;

  private final AtomicLongArray names = new AtomicLongArray(COUNTERS);
  private final AtomicLong files = new AtomicLong();

  /// Grows when a name comes or goes in a directory, and now and then without that.
  long ofNames(long directory) {
    return names.get(counter(directory));
  }

  /// Grows when a file that was there changes, or one of its names.
  long ofFiles() {
    return files.get();
  }

  /// A request has ended, well or not.
  ///
  /// @param commits whether it has closed a descriptor that may write
  void count(long node, Operation operation, boolean commits) {
    switch (operation) {
      case Operation.Create _,
          Operation.MakeDirectory _,
          Operation.MakeNode _,
          Operation.MakeSymbolicLink _ ->
          names.incrementAndGet(counter(node));
      case Operation.Link _, Operation.Unlink _, Operation.RemoveDirectory _ -> renamed(node);
      case Operation.Rename rename -> {
        renamed(node);
        renamed(rename.newParent());
      }
      case Operation.SetAttributes _,
          Operation.SetExtendedAttribute _,
          Operation.RemoveExtendedAttribute _,
          Operation.Write _,
          Operation.CopyRange _,
          Operation.Allocate _ ->
          files.incrementAndGet();
      default -> {
        if (commits) {
          files.incrementAndGet();
        }
      }
    }
  }

  private void renamed(long directory) {
    names.incrementAndGet(counter(directory));
    files.incrementAndGet();
  }

  private static int counter(long directory) {
    return Math.floorMod(directory, COUNTERS);
  }
}
