package io.skerry.client.internal.lock;

import io.skerry.client.FileLock;
import io.skerry.client.FileLocks;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// The locks acquired through one open file, which is their default owner.
public final class HandleLocks {
  private final FileLocks locks;
  private final Supplier<String> path;
  private final BeforeRelease beforeRelease;
  private final long owner;
  private volatile boolean used;
  private volatile boolean closed;

  /// Work that must finish before a lock is released.
  @FunctionalInterface
  public interface BeforeRelease {
    void run() throws SkerryException;
  }

  /// @param path supplies the file's inode-based path
  public HandleLocks(FileLocks locks, Supplier<String> path, BeforeRelease beforeRelease) {
    this.locks = locks;
    this.path = path;
    this.beforeRelease =
        () -> {
          if (!closed) {
            beforeRelease.run();
          }
        };
    this.owner = locks.newOwner();
  }

  public Optional<FileLock> tryLock(LockSpec spec) throws SkerryException {
    LockSpec owned = withDefaultOwner(spec);
    return lock(owned, locks.tryAcquire(path.get(), owned));
  }

  public Optional<FileLock> lock(LockSpec spec, Duration timeout)
      throws SkerryException, InterruptedException {
    LockSpec owned = withDefaultOwner(spec);
    return lock(owned, locks.acquire(path.get(), owned, timeout));
  }

  private LockSpec withDefaultOwner(LockSpec spec) {
    used = true;
    return spec.owner().isPresent() ? spec : spec.withOwner(owner);
  }

  private Optional<FileLock> lock(LockSpec spec, OptionalLong fencingToken) {
    return fencingToken.isEmpty()
        ? Optional.empty()
        : Optional.of(new GrantedLock(locks, path, spec, fencingToken.getAsLong(), beforeRelease));
  }

  /// Releases all remaining locks, now or once the server is reachable.
  public void close() {
    closed = true;
    if (!used) {
      return;
    }
    LockSpec bytes = LockSpec.shared(0, Long.MAX_VALUE).withOwner(owner);
    LockSpec file = LockSpec.wholeFile(/* exclusive= */ false).withOwner(owner);
    for (LockSpec spec : List.of(bytes, file)) {
      try {
        locks.release(path.get(), spec);
      } catch (SkerryException e) {
        // Retried in the background; at the latest, the lock ends with the session.
      }
    }
  }
}
