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

/// What the kernel may answer by itself for a moment, and how that is taken back. An answer that
/// was found before something was taken back, and is sent later, allows nothing.
public final class KernelCache {
  private static final int NOTICE_BYTES = 40;
  private static final int INVALIDATE_INODE = 2;
  private static final int INVALIDATE_ENTRY = 3;
  private static final int NAME_AT = 32;

  /// More than a read takes to fail, as a rule.
  private static final long DROP_SECONDS = 60;

  /// Less than the service waits beyond the time that attributes are kept for.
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

  /// To be read before an answer is looked for.
  long moment() {
    return takenBack.get();
  }

  /// Sends an answer that allows something only if nothing was taken back since it was looked for.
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
        forgetAttributes(reply.keptNode()); // this thread has stood still, perhaps before it wrote
      }
    } finally {
      reply.sent();
      sending.readLock().unlock();
    }
  }

  /// No answer that is on its way allows anything from now on.
  public void takeBack() {
    sending.writeLock().lock();
    try {
      takenBack.incrementAndGet();
    } finally {
      sending.writeLock().unlock();
    }
  }

  /// Makes the kernel ask for the attributes of a node again, those included that it is just being
  /// told. No pages: it would wait for those that are being read or written, by requests that may
  /// wait for this.
  ///
  /// @return false if the kernel does not know the node, or not yet
  public boolean forgetAttributes(long node) throws IOException {
    return invalidate(node, Range.NONE);
  }

  /// Makes the kernel drop pages. It waits for those that are being read or written, so that takes
  /// a thread of its own: others answer those requests, and virtual ones fetch their bytes.
  void drop(long node, StalePages old) {
    old.drop(pages -> aside(() -> invalidate(node, pages)).join());
  }

  /// Makes the kernel drop a name, as if it were gone: what is mounted below it is unmounted. It
  /// waits for the lock of the directory.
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

  /// One that may wait in the kernel.
  private interface Notice {
    /// @return whether the kernel knew what it is about
    boolean write() throws IOException;
  }

  private CompletableFuture<Void> aside(Notice notice) {
    return CompletableFuture.runAsync(
        () -> write(notice), task -> Thread.ofPlatform().name("fuse-notice").daemon().start(task));
  }

  private void write(Notice notice) {
    dropping.readLock().lock();
    try {
      if (ended) {
        throw new IOException("the mount ends");
      }
      var _ = notice.write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      dropping.readLock().unlock();
    }
  }

  /// While requests are still answered: a process cannot end with a drop that waits for one.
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
