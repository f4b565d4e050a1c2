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
  private static final int NOTICE_BYTES = 40;
  private static final int INVALIDATE_INODE = 2;
  private static final int INVALIDATE_ENTRY = 3;
  private static final int NAME_AT = 32;

  /// Longer than a failing read normally takes.
  private static final long DROP_SECONDS = 60;

  /// Attributes in a reply delayed by more than this are invalidated. Less than the margin that the
  /// metadata service waits beyond the attribute timeout.
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final FuseChannel wire;
  private final LongSupplier nanoClock;
  private final ReentrantReadWriteLock sending = new ReentrantReadWriteLock();
  private final AtomicLong takenBack = new AtomicLong();
  private final ReentrantReadWriteLock dropping = new ReentrantReadWriteLock();
  private volatile boolean ended;

  KernelCache(FuseChannel wire, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.wire = wire;
  }

  /// Returns the invalidation generation. Read it before computing a reply.
  long moment() {
    return takenBack.get();
  }

  /// Sends a reply, allowing caching only if the generation has not changed since the request
  /// arrived.
  void send(FuseChannel own, Reply reply, long unique, int error) throws IOException {
    if (error == 0 && reply.outdated() != 0) {
      forgetAttributes(reply.outdated());
    }
    if (error != 0 || !reply.keeps()) {
      own.write(reply.finished(unique, error));
      return;
    }
    sending.readLock().lock();
    try {
      long now = nanoClock.getAsLong();
      if (reply.moment() == takenBack.get()) {
        reply.keepFrom(now);
      } else {
        reply.keepNothing();
      }
      own.write(reply.finished(unique, error));
      if (reply.keptNode() != 0 && nanoClock.getAsLong() - now > LATE_NANOS) {
        forgetAttributes(reply.keptNode()); // this thread stalled, possibly before the write
      }
    } finally {
      reply.sent();
      sending.readLock().unlock();
    }
  }

  /// Makes all replies that have not been sent yet uncacheable.
  public void takeBack() {
    sending.writeLock().lock();
    try {
      takenBack.incrementAndGet();
    } finally {
      sending.writeLock().unlock();
    }
  }

  /// Invalidates a node's attributes, including those in a concurrent reply. Leaves its pages
  /// alone: the kernel would wait for page I/O whose requests may be waiting for this call.
  ///
  /// @return false if the kernel does not know the node, or does not know it yet
  public boolean forgetAttributes(long node) throws IOException {
    return invalidate(node, Range.NONE);
  }

  /// Invalidates pages. The kernel blocks on pages under I/O, so the notification gets its own
  /// platform thread; handler threads and virtual thread carriers must stay free to complete that
  /// I/O.
  void drop(long node, StalePages old) {
    old.drop(pages -> aside(() -> invalidate(node, pages)).join());
  }

  /// Invalidates a dentry as if it were deleted, which detaches any mounts below it. The
  /// notification waits for the directory's inode lock.
  public CompletableFuture<Void> dropName(long directory, String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    return aside(
        () -> {
          try (Arena arena = Arena.ofConfined()) {
            MemorySegment notice = arena.allocate(NAME_AT + bytes.length + 1L);
            notice.set(Layouts.INT, 0, (int) notice.byteSize());
            notice.set(Layouts.INT, 4, INVALIDATE_ENTRY);
            notice.set(Layouts.LONG, 16, directory);
            notice.set(Layouts.INT, 24, bytes.length);
            MemorySegment.copy(bytes, 0, notice, Layouts.BYTE, NAME_AT, bytes.length);
            return wire.shared().write(notice);
          }
        });
  }

  /// A notification that may block in the kernel.
  private interface Notice {
    /// @return whether the kernel knew the target
    boolean write() throws IOException;
  }

  private CompletableFuture<Void> aside(Notice notice) {
    return CompletableFuture.runAsync(
        () -> write(notice), task -> Thread.ofPlatform().name("fuse-notify").daemon().start(task));
  }

  private void write(Notice notice) {
    dropping.readLock().lock();
    try {
      if (ended) {
        throw new IOException("the mount is shutting down");
      }
      var _ = notice.write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      dropping.readLock().unlock();
    }
  }

  /// Rejects new blocking notifications and waits for those in progress. Call while requests are
  /// still served: the process cannot exit while a notification is blocked on one.
  void endDrops() throws InterruptedException {
    ended = true;
    if (dropping.writeLock().tryLock(DROP_SECONDS, TimeUnit.SECONDS)) {
      dropping.writeLock().unlock();
    }
  }

  private boolean invalidate(long node, Range pages) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment notice = arena.allocate(NOTICE_BYTES);
      notice.set(Layouts.INT, 0, NOTICE_BYTES);
      notice.set(Layouts.INT, 4, INVALIDATE_INODE);
      notice.set(Layouts.LONG, 16, node);
      notice.set(Layouts.LONG, 24, pages.isEmpty() ? -1 : pages.from());
      notice.set(Layouts.LONG, 32, pages.isEmpty() ? 0 : pages.to() - pages.from());
      return wire.shared().write(notice);
    }
  }
}
