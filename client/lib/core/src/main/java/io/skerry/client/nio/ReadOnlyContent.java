package io.skerry.client.nio;

import io.skerry.client.FileLock;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// A file opened read-only. Reads see the version current at open, and move to the latest version
/// whenever a lock is acquired: the earlier one may contain half of an update that a writer made
/// under its lock.
final class ReadOnlyContent implements ChannelContent {
  private final FileSystem files;

  /// The reader from the initial open. Stays open because it owns the locks.
  private final FileReader initial;

  private volatile FileReader current;

  /// Reference count of each open reader. Reads and streams finish on the version they started
  /// with.
  private final Map<FileReader, Integer> refCounts = new HashMap<>();

  private boolean closed;

  ReadOnlyContent(FileSystem files, FileReader opened) {
    this.files = files;
    initial = opened;
    current = opened;
    refCounts.put(opened, 2);
  }

  private synchronized FileReader retain() {
    refCounts.merge(current, 1, Integer::sum);
    return current;
  }

  private synchronized void release(FileReader reader) {
    if (refCounts.computeIfPresent(reader, (key, count) -> count == 1 ? null : count - 1) == null) {
      reader.close();
    }
  }

  @Override
  public int read(long position, byte[] bytes, int offset, int length) throws IOException {
    FileReader reader = retain();
    try {
      return reader.read(position, bytes, offset, length);
    } finally {
      release(reader);
    }
  }

  @Override
  public InputStream stream(long position) {
    FileReader reader = retain();
    AtomicBoolean released = new AtomicBoolean();
    return new FilterInputStream(reader.stream(position)) {
      @Override
      public void close() throws IOException {
        super.close();
        if (!released.getAndSet(true)) {
          release(reader);
        }
      }
    };
  }

  @Override
  public long size() {
    return current.size();
  }

  @Override
  public void write(long position, byte[] bytes, int offset, int length) {
    throw new IllegalStateException("open for reading only");
  }

  @Override
  public void truncate(long size) {
    throw new IllegalStateException("open for reading only");
  }

  @Override
  public void sync() {}

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      refCounts.keySet().stream()
          .filter(reader -> !reader.equals(initial))
          .forEach(FileReader::close);
    }
    initial.close();
  }

  @Override
  public Optional<FileLock> tryLock(LockSpec spec) throws IOException {
    return refreshIfLocked(initial.tryLock(spec));
  }

  @Override
  public Optional<FileLock> lock(LockSpec spec, Duration timeout)
      throws IOException, InterruptedException {
    return refreshIfLocked(initial.lock(spec, timeout));
  }

  private Optional<FileLock> refreshIfLocked(Optional<FileLock> lock) throws IOException {
    if (lock.isPresent()) {
      try {
        switchTo(files.open(initial.inodePath()));
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.STALE) { // a deleted file has no newer version
          lock.get().close();
          throw e;
        }
      }
    }
    return lock;
  }

  private synchronized void switchTo(FileReader opened) {
    FileReader previous = current;
    if (closed || opened.status().version() <= previous.status().version()) {
      opened.close();
      return;
    }
    refCounts.put(opened, 1);
    current = opened;
    release(previous);
  }

  @Override
  public boolean isSameFile(FileStatus file) {
    return file.inode() == initial.status().inode();
  }

  @Override
  public String lockKey() {
    return ChannelContent.withoutHandle(initial.inodePath());
  }
}
