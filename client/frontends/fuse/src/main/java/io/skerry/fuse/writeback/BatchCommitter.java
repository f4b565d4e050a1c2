package io.skerry.fuse.writeback;

import io.skerry.client.CreateOutcome;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Commits the changes of one tree, one batch at a time, until its delegation can be returned.
final class BatchCommitter implements Runnable {
  /// An unused delegation is returned, because it would delay other clients if this one vanished.
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final DelegatedTree tree;
  private final NodeTable nodes;
  private final DeferredErrors errors;

  BatchCommitter(DelegatedTree tree, NodeTable nodes, DeferredErrors errors) {
    this.tree = tree;
    this.nodes = nodes;
    this.errors = errors;
  }

  @Override
  public void run() {
    try {
      for (List<QueuedChange> batch = next(); !batch.isEmpty(); batch = next()) {
        List<CreateOutcome> outcomes = commit(batch);
        for (int i = 0; i < batch.size(); i++) {
          finish(batch.get(i), outcomes.get(i));
        }
        synchronized (tree) {
          tree.queue.finishBatch();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for the next batch, which is empty if there will be no more.
  private List<QueuedChange> next() throws InterruptedException {
    synchronized (tree) {
      ChangeQueue queue = tree.queue;
      while (tree.isActive() || !queue.isEmpty()) {
        long delay = queue.isEmpty() ? IDLE_NANOS - queue.idleNanos() : queue.nanosUntilDue();
        if (delay > 0) {
          TimeUnit.NANOSECONDS.timedWait(tree, delay);
        } else if (queue.isEmpty()) {
          tree.startReturn();
        } else {
          return queue.takeBatch();
        }
      }
      return List.of();
    }
  }

  private List<CreateOutcome> commit(List<QueuedChange> batch) {
    try {
      return tree.delegation.commit(batch.stream().map(it -> it.toRequest(path(it))).toList());
    } catch (RuntimeException | Error e) {
      return Collections.nCopies(batch.size(), new CreateOutcome.Failed(asFailure(e)));
    }
  }

  private static SkerryException asFailure(Throwable cause) {
    return cause instanceof SkerryException failure
        ? failure
        : new SkerryException(ErrorCode.INTERNAL, "", cause.toString(), cause);
  }

  private String path(QueuedChange change) {
    return nodes.inodePath(change.inode.dentry.parent()) + '/' + change.inode.dentry.name();
  }

  private void finish(QueuedChange change, CreateOutcome outcome) {
    NewFile file = change.file;
    List<QueuedHandle> handles;
    synchronized (tree) {
      handles = file == null ? List.of() : List.copyOf(file.handles);
    }
    if (outcome instanceof CreateOutcome.Failed(SkerryException failure)) {
      recordLoss(change, failure);
      handles.forEach(handle -> handle.fail(failure));
    } else {
      handles.forEach(handle -> handOver(change, handle));
    }
    if (file != null) {
      file.discardContent();
    }
    nodes.unpin(change.node);
  }

  private void handOver(QueuedChange change, QueuedHandle handle) {
    try {
      handle.handOver(path(change));
    } catch (SkerryException | FuseException | RuntimeException | Error e) {
      handle.fail(asFailure(e));
      if (handle.hasRemainingData()) {
        recordLoss(change, asFailure(e));
      }
    }
  }

  private void recordLoss(QueuedChange change, SkerryException failure) {
    errors.record(tree.user.uid(), change, failure);
    tree.startReturn(); // the cache no longer matches the cluster
  }
}
