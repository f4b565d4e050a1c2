package io.skerry.fuse.ops;

import io.skerry.client.spi.CacheInvalidationListener;
import io.skerry.fuse.protocol.KernelCache;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Takes back from the kernel what it was allowed to keep, before somebody changes it. Nothing here
/// depends on a lock of the kernel: the change may be one of this mount, whose request holds it.
public final class KernelCacheInvalidator implements CacheInvalidationListener {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final NodeTable nodes;
  private final KernelDentryLeases names;
  private final KernelCache memory;

  public KernelCacheInvalidator(NodeTable nodes, KernelDentryLeases names, KernelCache memory) {
    this.names = names;
    this.nodes = nodes;
    this.memory = memory;
  }

  @Override
  public void forget(String namespace, List<Long> inodes) {
    memory.takeBack();
    if (inodes.isEmpty()) {
      nodes.all().forEach(this::forget);
    }
    inodes.forEach(inode -> nodes.ofInode(inode).ifPresent(this::forget));
    names.recall(inodes, this::drop);
  }

  /// One after the other: each takes a thread.
  private Future<?> drop(List<KernelDentryLeases.Name> kept) {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (KernelDentryLeases.Name name : kept) {
      all = all.thenCompose(_ -> memory.dropName(name.parent(), name.text()));
    }
    return all;
  }

  /// Only if it may keep something: a notice also makes it ignore the size that it is being told,
  /// by which the holder of a lock is about to seek the end.
  private void forget(Node node) {
    node.allowed().ifPresent(times -> forget(node, times));
  }

  /// A node that the kernel does not know is one that it is just being told of, or has forgotten
  /// and not yet said so.
  private void forget(Node node, long times) {
    while (!told(node) && node.keptUntilNanos() - System.nanoTime() > 0) {
      Optional<Node> known = nodes.ofInode(node.inode());
      if (known.isEmpty() || Thread.currentThread().isInterrupted()) {
        return;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    node.takenBack(times);
  }

  private boolean told(Node node) {
    try {
      return memory.forgetAttributes(node.id());
    } catch (IOException e) {
      return false; // then time takes it away
    }
  }
}
