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
  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final NodeTable nodes;
  private final KernelDentryLeases dentryLeases;
  private final KernelCache kernelCache;

  public KernelCacheInvalidator(
      NodeTable nodes, KernelDentryLeases dentryLeases, KernelCache kernelCache) {
    this.dentryLeases = dentryLeases;
    this.nodes = nodes;
    this.kernelCache = kernelCache;
  }

  @Override
  public void invalidate(String namespace, List<Long> inodes) {
    kernelCache.advanceGeneration();
    if (inodes.isEmpty()) {
      nodes.all().forEach(this::invalidateAttributes);
    }
    inodes.forEach(inode -> nodes.findByInode(inode).ifPresent(this::invalidateAttributes));
    dentryLeases.recall(inodes, this::invalidateDentries);
  }

  /// Invalidates dentries sequentially, because each notification occupies a thread.
  private Future<?> invalidateDentries(List<KernelDentryLeases.Dentry> dentries) {
    CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
    for (KernelDentryLeases.Dentry dentry : dentries) {
      chain =
          chain.thenCompose(_ -> kernelCache.invalidateDentry(dentry.parent(), dentry.fileName()));
    }
    return chain;
  }

  /// Notifies the kernel only if it may have cached attributes. A notification also makes it ignore
  /// the size in a concurrent reply, which a lock holder may need in order to seek to the end.
  private void invalidateAttributes(Node node) {
    node.latestGrant().ifPresent(grants -> invalidateAttributes(node, grants));
  }

  /// Retries while the kernel does not know the node: either the LOOKUP reply or a FORGET is still
  /// in flight.
  private void invalidateAttributes(Node node, long grants) {
    while (!notifyKernel(node) && node.cachedUntilNanos() - System.nanoTime() > 0) {
      Optional<Node> current = nodes.findByInode(node.inode());
      if (current.isEmpty() || Thread.currentThread().isInterrupted()) {
        return;
      }
      LockSupport.parkNanos(RETRY_DELAY_NANOS);
    }
    node.revokeGrants(grants);
  }

  private boolean notifyKernel(Node node) {
    try {
      return kernelCache.invalidateAttributes(node.id());
    } catch (IOException e) {
      return false; // the attributes will expire by timeout
    }
  }
}
