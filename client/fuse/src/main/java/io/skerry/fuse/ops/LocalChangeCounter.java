package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.Operation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts modifications made through this mount, so that an open listing can detect that it is
/// stale.
final class LocalChangeCounter {
  /// Number of counters that directories are hashed to.
  private static final int COUNTERS = 1_024;

  private final AtomicLongArray names = new AtomicLongArray(COUNTERS);
  private final AtomicLong files = new AtomicLong();

  /// Returns a counter that increases when an entry is added to or removed from the directory. Hash
  /// collisions cause spurious increases.
  long ofNames(long directory) {
    return names.get(counter(directory));
  }

  /// Returns a counter that increases when any existing file is modified, linked, unlinked or
  /// renamed.
  long ofFiles() {
    return files.get();
  }

  /// Records a completed request, whether or not it succeeded.
  ///
  /// @param commits whether the request released a writable handle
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
