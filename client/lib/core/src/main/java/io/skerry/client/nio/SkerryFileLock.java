package io.skerry.client.nio;

import io.skerry.client.FileLock;
import io.skerry.client.LockSpec;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.Optional;

/// A byte-range lock held by a channel.
final class SkerryFileLock extends java.nio.channels.FileLock {
  private Optional<FileLock> lock = Optional.empty();
  private Runnable onRelease = () -> {};

  /// Creates a lock that has not been acquired yet.
  SkerryFileLock(FileChannel channel, long position, long size, boolean shared) {
    super(channel, position, size, shared);
  }

  SkerryFileLock(AsynchronousFileChannel channel, long position, long size, boolean shared) {
    super(channel, position, size, shared);
  }

  LockSpec spec() {
    long length = size() == 0 ? Long.MAX_VALUE : size();
    return isShared()
        ? LockSpec.shared(position(), length)
        : LockSpec.exclusive(position(), length);
  }

  synchronized void markAcquired(FileLock acquired, Runnable releaseCallback) {
    lock = Optional.of(acquired);
    onRelease = releaseCallback;
  }

  /// May contact the metadata service if the session has not been confirmed recently.
  @Override
  public synchronized boolean isValid() {
    Channel channel = acquiredBy();
    return lock.isPresent() && channel.isOpen() && lock.get().isValid();
  }

  @Override
  public synchronized void release() throws IOException {
    if (!acquiredBy().isOpen()) {
      throw new ClosedChannelException();
    }
    if (lock.isPresent()) {
      FileLock acquired = lock.get();
      lock = Optional.empty();
      try {
        acquired.close();
      } finally {
        onRelease.run();
      }
    }
  }
}
