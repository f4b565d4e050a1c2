package io.skerry.syncdaemon.jobs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An exclusive lock between processes and between threads, which a crash releases.
record LockFile(Path file) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  /// Closing any descriptor of a file releases the process's lock, so only one may be open.
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  /// Waits for the lock.
  ///
  /// @throws IOException with `busyMessage` if the timeout expires
  Closeable acquire(Duration timeout, String busyMessage) throws IOException {
    long start = System.nanoTime();
    while (true) {
      Closeable lock = tryAcquire(false);
      if (lock != null) {
        return lock;
      }
      if (System.nanoTime() - start >= timeout.toNanos()) {
        throw new IOException(busyMessage);
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
  }

  boolean isHeld() throws IOException {
    if (Files.notExists(file)) {
      return false;
    }
    try (Closeable probe = tryAcquire(true)) {
      return probe == null;
    }
  }

  private @Nullable Closeable tryAcquire(boolean shared) throws IOException {
    if (!OPEN.add(file)) {
      return null;
    }
    FileChannel channel = null;
    boolean locked = false;
    try {
      FileChannel opened =
          FileChannel.open(
              file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      channel = opened;
      locked = opened.tryLock(0, Long.MAX_VALUE, shared) != null;
      return locked ? () -> release(opened) : null;
    } finally {
      if (!locked) {
        release(channel);
      }
    }
  }

  private void release(@Nullable FileChannel channel) throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      OPEN.remove(file);
    }
  }
}
