package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.Operation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts modifications made through this mount, so that an open listing can detect that it is
/// stale.
final class LocalChangeCounter {
  /// Number of counters that directories are hashed to.
  private static final int COUNTERS = 1_024;

  private final AtomicLongArray dentryCounters = new AtomicLongArray(COUNTERS);
  private final AtomicLong fileCounter = new AtomicLong();

  /// Returns a counter that increases when an entry is added to or removed from the directory. Hash
  /// collisions cause spurious increases.
  long dentryChanges(long directory) {
    return dentryCounters.get(slot(directory));
  }

  /// Returns a counter that increases when any existing file is modified, linked, unlinked or
  /// renamed.
  long fileChanges() {
    return fileCounter.get();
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
          dentryCounters.incrementAndGet(slot(node));
      case Operation.Link _, Operation.Unlink _, Operation.RemoveDirectory _ ->
          countLinkChange(node);
      case Operation.Rename rename -> {
        countLinkChange(node);
        countLinkChange(rename.newParent());
      }
      case Operation.SetAttributes _,
          Operation.SetExtendedAttribute _,
          Operation.RemoveExtendedAttribute _,
          Operation.Write _,
          Operation.CopyRange _,
          Operation.Allocate _ ->
          fileCounter.incrementAndGet();
      default -> {
        if (commits) {
          fileCounter.incrementAndGet();
        }
      }
    }
  }

  private void countLinkChange(long directory) {
    dentryCounters.incrementAndGet(slot(directory));
    fileCounter.incrementAndGet();
  }

  private static int slot(long directory) {
    return Math.floorMod(directory, COUNTERS);
  }
}
