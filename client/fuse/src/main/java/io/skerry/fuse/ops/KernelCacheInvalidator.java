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

/// Invalidates the kernel's cached attributes and dentries when a delegation is recalled. Must not
/// depend on kernel locks: the conflicting change may come from this mount, whose request holds
/// them.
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
      nodes.all().forEach(this::invalidateAttributes);
    }
    inodes.forEach(inode -> nodes.ofInode(inode).ifPresent(this::invalidateAttributes));
    names.recall(inodes, this::drop);
  }

  /// Invalidates dentries sequentially, because each notification occupies a thread.
  private Future<?> drop(List<KernelDentryLeases.Name> kept) {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (KernelDentryLeases.Name name : kept) {
      all = all.thenCompose(_ -> memory.dropName(name.parent(), name.text()));
    }
    return all;
  }

  /// Notifies the kernel only if it may have cached attributes. A notification also makes it ignore
  /// the size in a concurrent reply, which a lock holder may need in order to seek to the end.
  private void invalidateAttributes(Node node) {
    node.allowed().ifPresent(times -> invalidateAttributes(node, times));
  }

  /// Retries while the kernel does not know the node: either the LOOKUP reply or a FORGET is still
  /// in flight.
  private void invalidateAttributes(Node node, long times) {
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
      return false; // the attributes will expire by timeout
    }
  }
}
