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
  private final Before beforeRelease;
  private final long owner;
  private volatile boolean used;
  private volatile boolean ended;

  /// Work that must finish before a lock is released.
  @FunctionalInterface
  public interface Before {
    void run() throws SkerryException;
  }

  /// @param path supplies the file's inode-based path
  public HandleLocks(FileLocks locks, Supplier<String> path, Before beforeRelease) {
    this.locks = locks;
    this.path = path;
    this.beforeRelease =
        () -> {
          if (!ended) {
            beforeRelease.run();
          }
        };
    this.owner = locks.newOwner();
  }

  public Optional<FileLock> tryLock(LockSpec wanted) throws SkerryException {
    LockSpec own = owned(wanted);
    return lock(own, locks.tryTake(path.get(), own));
  }

  public Optional<FileLock> lock(LockSpec wanted, Duration timeout)
      throws SkerryException, InterruptedException {
    LockSpec own = owned(wanted);
    return lock(own, locks.take(path.get(), own, timeout));
  }

  private LockSpec owned(LockSpec wanted) {
    used = true;
    return wanted.owner().isPresent() ? wanted : wanted.ownedBy(owner);
  }

  private Optional<FileLock> lock(LockSpec spec, OptionalLong fence) {
    return fence.isEmpty()
        ? Optional.empty()
        : Optional.of(new GrantedLock(locks, path, spec, fence.getAsLong(), beforeRelease));
  }

  /// Releases all remaining locks, now or once the server is reachable.
  public void end() {
    ended = true;
    if (!used) {
      return;
    }
    LockSpec bytes = LockSpec.shared(0, Long.MAX_VALUE).ownedBy(owner);
    LockSpec file = LockSpec.wholeFile(/* exclusive= */ false).ownedBy(owner);
    for (LockSpec spec : List.of(bytes, file)) {
      try {
        locks.release(path.get(), spec);
      } catch (SkerryException e) {
        // Retried in the background; at the latest, the lock ends with the session.
      }
    }
  }
}
