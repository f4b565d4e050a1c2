package io.skerry.fuse.protocol;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// What the kernel may answer by itself for a moment, and how that is taken back. An answer that
/// was found before something was taken back, and is sent later, allows nothing.
public final class KernelMemory {
  private static final int NOTICE_BYTES = 40;
  private static final int INVALIDATE_INODE = 2;

  /// No content: who reads opens the file first, which compares versions. The kernel would wait for
  /// pages that are being read or written, by requests that may wait for this.
  private static final long ATTRIBUTES_ONLY = -1;

  private final Wire wire;
  private final ReentrantReadWriteLock sending = new ReentrantReadWriteLock();
  private final AtomicLong takenBack = new AtomicLong();

  KernelMemory(Wire wire) {
    this.wire = wire;
  }

  /// To be read before an answer is looked for.
  long moment() {
    return takenBack.get();
  }

  /// Sends an answer that allows something only if nothing was taken back since it was looked for.
  void send(Wire own, Reply reply, long unique, int error) throws IOException {
    if (error == 0 && reply.outdated() != 0) {
      forgetAttributes(reply.outdated());
    }
    if (error != 0 || !reply.keeps()) {
      own.write(reply.finished(unique, error));
      return;
    }
    sending.readLock().lock();
    try {
      if (reply.moment() != takenBack.get()) {
        reply.keepNothing();
      }
      own.write(reply.finished(unique, error));
    } finally {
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
  /// told.
  ///
  /// @return false if the kernel does not know the node, or not yet
  public boolean forgetAttributes(long node) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment notice = arena.allocate(NOTICE_BYTES);
      notice.set(Layouts.INT, 0, NOTICE_BYTES);
      notice.set(Layouts.INT, 4, INVALIDATE_INODE);
      notice.set(Layouts.LONG, 16, node);
      notice.set(Layouts.LONG, 24, ATTRIBUTES_ONLY);
      return wire.shared().write(notice);
    }
  }
}
