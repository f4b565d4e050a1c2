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
  private static final Duration STEP = Duration.ofSeconds(2);

  private final Map<String, List<SkerryFileLock>> byFile = new HashMap<>();

  /// Acquires a lock for a channel.
  ///
  /// @param blocking whether to wait for conflicting locks
  /// @return the lock, or null if a conflicting lock is held
  @Nullable SkerryFileLock lock(SkerryFileLock wanted, ChannelContent content, boolean waits)
      throws IOException {
    String file = content.lockKey();
    enter(file, wanted);
    boolean taken = false;
    try {
      Optional<FileLock> lock = taken(wanted, content, waits);
      if (lock.isEmpty()) {
        return null;
      }
      wanted.takenBy(lock.get(), () -> leave(file, wanted));
      taken = true;
      return wanted;
    } finally {
      if (!taken) {
        leave(file, wanted);
      }
    }
  }

  private static Optional<FileLock> taken(
      SkerryFileLock wanted, ChannelContent content, boolean waits) throws IOException {
    LockSpec spec = wanted.spec();
    try {
      while (waits) {
        Optional<FileLock> lock = content.lock(spec, STEP);
        if (!wanted.acquiredBy().isOpen()) {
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
    return content.tryLock(spec);
  }

  private synchronized void enter(String file, SkerryFileLock wanted) {
    List<SkerryFileLock> known = byFile.computeIfAbsent(file, any -> new ArrayList<>());
    known.removeIf(lock -> !lock.acquiredBy().isOpen());
    if (known.stream().anyMatch(lock -> lock.overlaps(wanted.position(), wanted.size()))) {
      throw new OverlappingFileLockException();
    }
    known.add(wanted);
  }

  /// Removes the locks of closed channels on this file.
  synchronized void closed(ChannelContent content) {
    if (!byFile.isEmpty()) {
      String file = content.lockKey();
      List.copyOf(byFile.getOrDefault(file, List.of())).stream()
          .filter(lock -> !lock.acquiredBy().isOpen())
          .forEach(lock -> leave(file, lock));
    }
  }

  private synchronized void leave(String file, SkerryFileLock lock) {
    List<SkerryFileLock> known = byFile.get(file);
    if (known != null) {
      known.remove(lock);
      if (known.isEmpty()) {
        byFile.remove(file);
      }
    }
  }
}
