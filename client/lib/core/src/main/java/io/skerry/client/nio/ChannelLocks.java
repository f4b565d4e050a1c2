package io.skerry.client.nio;

import io.skerry.client.FileLock;
import io.skerry.client.LockSpec;
import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.OverlappingFileLockException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Tracks the locks of all channels of one file system. As in the JDK, overlapping ranges within it
/// are rejected with {@link OverlappingFileLockException}. Locks held by other file system
/// instances or clients block the caller.
final class ChannelLocks {
  /// How often a blocked lock call checks that its channel is still open.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final Map<String, List<SkerryFileLock>> byFile = new HashMap<>();

  /// Acquires a lock for a channel.
  ///
  /// @param blocking whether to wait for conflicting locks
  /// @return the lock, or null if a conflicting lock is held
  @Nullable SkerryFileLock lock(SkerryFileLock requested, ChannelContent content, boolean blocking)
      throws IOException {
    String file = content.lockKey();
    register(file, requested);
    boolean acquired = false;
    try {
      Optional<FileLock> lock = acquire(requested, content, blocking);
      if (lock.isEmpty()) {
        return null;
      }
      requested.markAcquired(lock.get(), () -> unregister(file, requested));
      acquired = true;
      return requested;
    } finally {
      if (!acquired) {
        unregister(file, requested);
      }
    }
  }

  private static Optional<FileLock> acquire(
      SkerryFileLock requested, ChannelContent content, boolean blocking) throws IOException {
    LockSpec spec = requested.spec();
    if (!blocking) {
      return content.tryLock(spec);
    }
    try {
      while (true) {
        Optional<FileLock> lock = content.lock(spec, POLL_INTERVAL);
        if (!requested.acquiredBy().isOpen()) {
          if (lock.isPresent()) {
            lock.get().close();
          }
          throw new AsynchronousCloseException();
        }
        if (lock.isPresent()) {
          return lock;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FileLockInterruptionException();
    }
  }

  private synchronized void register(String file, SkerryFileLock requested) {
    List<SkerryFileLock> locks = byFile.computeIfAbsent(file, any -> new ArrayList<>());
    locks.removeIf(lock -> !lock.acquiredBy().isOpen());
    if (locks.stream().anyMatch(lock -> lock.overlaps(requested.position(), requested.size()))) {
      throw new OverlappingFileLockException();
    }
    locks.add(requested);
  }

  /// Removes the locks of closed channels on this file.
  synchronized void onChannelClosed(ChannelContent content) {
    if (!byFile.isEmpty()) {
      String file = content.lockKey();
      List.copyOf(byFile.getOrDefault(file, List.of())).stream()
          .filter(lock -> !lock.acquiredBy().isOpen())
          .forEach(lock -> unregister(file, lock));
    }
  }

  private synchronized void unregister(String file, SkerryFileLock lock) {
    List<SkerryFileLock> locks = byFile.get(file);
    if (locks != null) {
      locks.remove(lock);
      if (locks.isEmpty()) {
        byFile.remove(file);
      }
    }
  }
}
