package io.skerry.sync.namespace;

import io.skerry.client.error.SkerryException;
import io.skerry.sync.OfflineException;
import io.skerry.sync.SyncListener.Action;
import io.skerry.sync.internal.cluster.ClusterErrors;
import io.skerry.sync.internal.engine.pair.CancellableParallel;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.namespace.Worklist.Missing;
import java.io.IOException;
import java.util.Optional;

/// What the steps of one replication round share.
///
/// @param source the snapshot to copy
/// @param target the live tree to change
/// @param common empty if the whole trees must be compared
record RoundContext(
    InodeTree source,
    InodeTree target,
    Optional<CommonSnapshot> common,
    InodeMap copies,
    Worklist work,
    CancellableParallel parallel,
    RoundTracker tracker) {
  /// The number of concurrent requests, which hides the latency of a distant cluster.
  static final int THREADS = 64;

  RoundContext withoutCommon() {
    return new RoundContext(source, target, Optional.empty(), copies, work, parallel, tracker);
  }

  /// Makes a change, and returns false if it failed for a reason that concerns only this path.
  boolean attempt(String path, long bytes, Database.Work change) throws IOException {
    try {
      change.run();
      return true;
    } catch (SkerryException e) {
      fail(path, bytes, e);
      return false;
    }
  }

  /// Records a problem, or throws if the failure ends the round.
  void fail(String path, long bytes, SkerryException cause) throws IOException {
    parallel.checkCancelled();
    String message = String.valueOf(ClusterErrors.ofEntry(cause).getMessage());
    switch (cause.errorCode()) {
      case QUOTA_EXCEEDED, NO_SPACE ->
          message = "the target is full; raise its quota or free space (" + message + ")";
      case READ_ONLY, FENCED, MIRROR_DELETED, PERMISSION_DENIED, ROLE_REFUSED, UNAUTHENTICATED ->
          throw cause;
      case UNAVAILABLE -> {
        // While the metadata services respond, only this file's storage nodes are affected.
        source.stat(InodeTree.ROOT);
        target.stat(InodeTree.ROOT);
      }
      default -> {
        if (ClusterErrors.ofRoot(cause) instanceof OfflineException offline) {
          throw offline;
        }
      }
    }
    tracker.problem(path, message, bytes);
  }

  /// Records that a missing name now refers to an inode of the target.
  void created(Missing name, long inode) throws IOException {
    work.setTarget(name.source(), inode);
    work.remove(name);
    tracker.changed(name.replacing() ? Action.UPDATE : Action.CREATE, name.type(), name.path(), "");
  }
}
