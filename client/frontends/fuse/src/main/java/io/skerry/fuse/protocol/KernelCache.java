package io.skerry.fuse.protocol;

import io.skerry.fuse.protocol.StalePages.Range;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;

/// Controls the kernel's attribute, dentry and page caches through reply timeouts and invalidation
/// notifications. Thread-safe.
///
/// Each recall advances an invalidation generation. A reply computed in an earlier generation is
/// sent with zero timeouts, so it cannot repopulate the cache with stale data.
public final class KernelCache {
  private static final int NOTIFICATION_BYTES = 40;
  private static final int INVALIDATE_INODE = 2;
  private static final int INVALIDATE_ENTRY = 3;
  private static final int NAME_OFFSET = 32;

  /// Longer than a failing read normally takes.
  private static final long DRAIN_TIMEOUT_SECONDS = 60;

  /// Attributes in a reply delayed by more than this are invalidated. Less than the margin that the
  /// metadata service waits beyond the attribute timeout.
  private static final long MAX_SEND_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final FuseChannel channel;
  private final LongSupplier nanoClock;
  private final ReentrantReadWriteLock sendLock = new ReentrantReadWriteLock();
  private final AtomicLong generation = new AtomicLong();
  private final ReentrantReadWriteLock notifyLock = new ReentrantReadWriteLock();
  private volatile boolean closed;

  KernelCache(FuseChannel channel, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.channel = channel;
  }

  /// Returns the invalidation generation. Read it before computing a reply.
  long generation() {
    return generation.get();
  }

  /// Sends a reply, allowing caching only if the generation has not changed since the request
  /// arrived.
  void send(FuseChannel replyChannel, Reply reply, long unique, int error) throws IOException {
    if (error == 0 && reply.nodeToInvalidate() != 0) {
      invalidateAttributes(reply.nodeToInvalidate());
    }
    if (error != 0 || !reply.isCacheable()) {
      replyChannel.write(reply.finish(unique, error));
      return;
    }
    sendLock.readLock().lock();
    try {
      long now = nanoClock.getAsLong();
      if (reply.generation() == generation.get()) {
        reply.adjustTimeouts(now);
      } else {
        reply.disableCaching();
      }
      replyChannel.write(reply.finish(unique, error));
      if (reply.cacheableNode() != 0 && nanoClock.getAsLong() - now > MAX_SEND_DELAY_NANOS) {
        invalidateAttributes(
            reply.cacheableNode()); // this thread stalled, possibly before the write
      }
    } finally {
      reply.onSent();
      sendLock.readLock().unlock();
    }
  }

  /// Makes all replies that have not been sent yet uncacheable.
  public void advanceGeneration() {
    sendLock.writeLock().lock();
    try {
      generation.incrementAndGet();
    } finally {
      sendLock.writeLock().unlock();
    }
  }

  /// Invalidates a node's attributes, including those in a concurrent reply. Leaves its pages
  /// alone: the kernel would wait for page I/O whose requests may be waiting for this call.
  ///
  /// @return false if the kernel does not know the node, or does not know it yet
  public boolean invalidateAttributes(long node) throws IOException {
    return invalidate(node, Range.NONE);
  }

  /// Invalidates pages. The kernel blocks on pages under I/O, so the notification gets its own
  /// platform thread; handler threads and virtual thread carriers must stay free to complete that
  /// I/O.
  void invalidatePages(long node, StalePages stale) {
    stale.invalidate(pages -> notifyAsync(() -> invalidate(node, pages)).join());
  }

  /// Invalidates a dentry as if it were deleted, which detaches any mounts below it. The
  /// notification waits for the directory's inode lock.
  public CompletableFuture<Void> invalidateDentry(long directory, String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    return notifyAsync(() -> {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment notification = arena.allocate(NAME_OFFSET + bytes.length + 1L);
        notification.set(Layouts.INT, 0, (int) notification.byteSize());
        notification.set(Layouts.INT, 4, INVALIDATE_ENTRY);
        notification.set(Layouts.LONG, 16, directory);
        notification.set(Layouts.INT, 24, bytes.length);
        MemorySegment.copy(bytes, 0, notification, Layouts.BYTE, NAME_OFFSET, bytes.length);
        return channel.sharedView().write(notification);
      }
    });
  }

  /// A notification that may block in the kernel.
  private interface Notification {
    /// @return whether the kernel knew the target
    boolean write() throws IOException;
  }

  private CompletableFuture<Void> notifyAsync(Notification notification) {
    return CompletableFuture.runAsync(
        () -> write(notification),
        task -> Thread.ofPlatform().name("fuse-notify").daemon().start(task));
  }

  private void write(Notification notification) {
    notifyLock.readLock().lock();
    try {
      if (closed) {
        throw new IOException("the mount is shutting down");
      }
      var _ = notification.write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      notifyLock.readLock().unlock();
    }
  }

  /// Rejects new blocking notifications and waits for those in progress. Call while requests are
  /// still served: the process cannot exit while a notification is blocked on one.
  void drainNotifications() throws InterruptedException {
    closed = true;
    if (notifyLock.writeLock().tryLock(DRAIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      notifyLock.writeLock().unlock();
    }
  }

  private boolean invalidate(long node, Range pages) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment notification = arena.allocate(NOTIFICATION_BYTES);
      notification.set(Layouts.INT, 0, NOTIFICATION_BYTES);
      notification.set(Layouts.INT, 4, INVALIDATE_INODE);
      notification.set(Layouts.LONG, 16, node);
      notification.set(Layouts.LONG, 24, pages.isEmpty() ? -1 : pages.from());
      notification.set(Layouts.LONG, 32, pages.isEmpty() ? 0 : pages.to() - pages.from());
      return channel.sharedView().write(notification);
    }
  }
}
