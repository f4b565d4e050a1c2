package io.skerry.client.internal.lock;

import io.skerry.client.FileLock;
import io.skerry.client.FileLocks;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.lock.HandleLocks.BeforeRelease;
import java.util.function.Supplier;

/// A lock acquired through an open file.
final class GrantedLock implements FileLock {
  private final FileLocks locks;
  private final Supplier<String> path;
  private final LockSpec spec;
  private final long fencingToken;
  private final BeforeRelease beforeRelease;
  private boolean closed;

  GrantedLock(
      FileLocks locks,
      Supplier<String> path,
      LockSpec spec,
      long fencingToken,
      BeforeRelease beforeRelease) {
    this.locks = locks;
    this.path = path;
    this.spec = spec;
    this.fencingToken = fencingToken;
    this.beforeRelease = beforeRelease;
  }

  @Override
  public LockSpec spec() {
    return spec;
  }

  @Override
  public long fencingToken() {
    return fencingToken;
  }

  @Override
  public synchronized boolean isValid() {
    if (closed) {
      return false;
    }
    try {
      locks.checkHeld(path.get());
      return true;
    } catch (SkerryException e) {
      return false;
    }
  }

  @Override
  public synchronized void close() throws SkerryException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      beforeRelease.run();
    } finally {
      locks.release(path.get(), spec);
    }
  }
}
