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
  private final FileReader first;

  private volatile FileReader present;

  /// Reference count of each open reader. Reads and streams finish on the version they started
  /// with.
  private final Map<FileReader, Integer> uses = new HashMap<>();

  private boolean closed;

  ReadOnlyContent(FileSystem files, FileReader opened) {
    this.files = files;
    first = opened;
    present = opened;
    uses.put(opened, 2);
  }

  private synchronized FileReader use() {
    uses.merge(present, 1, Integer::sum);
    return present;
  }

  private synchronized void used(FileReader reader) {
    if (uses.computeIfPresent(reader, (same, count) -> count == 1 ? null : count - 1) == null) {
      reader.close();
    }
  }

  @Override
  public int read(long position, byte[] bytes, int offset, int length) throws IOException {
    FileReader reader = use();
    try {
      return reader.read(position, bytes, offset, length);
    } finally {
      used(reader);
    }
  }

  @Override
  public InputStream stream(long position) {
    FileReader reader = use();
    AtomicBoolean ended = new AtomicBoolean();
    return new FilterInputStream(reader.stream(position)) {
      @Override
      public void close() throws IOException {
        super.close();
        if (!ended.getAndSet(true)) {
          used(reader);
        }
      }
    };
  }

  @Override
  public long size() {
    return present.size();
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
      uses.keySet().stream().filter(reader -> reader != first).forEach(FileReader::close);
    }
    first.close();
  }

  @Override
  public Optional<FileLock> tryLock(LockSpec wanted) throws IOException {
    return looked(first.tryLock(wanted));
  }

  @Override
  public Optional<FileLock> lock(LockSpec wanted, Duration timeout)
      throws IOException, InterruptedException {
    return looked(first.lock(wanted, timeout));
  }

  private Optional<FileLock> looked(Optional<FileLock> lock) throws IOException {
    if (lock.isPresent()) {
      try {
        show(files.open(first.byNumber()));
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.STALE) { // a deleted file has no newer version
          lock.get().close();
          throw e;
        }
      }
    }
    return lock;
  }

  private synchronized void show(FileReader opened) {
    FileReader before = present;
    if (closed || opened.status().version() <= before.status().version()) {
      opened.close();
      return;
    }
    uses.put(opened, 1);
    present = opened;
    used(before);
  }

  @Override
  public boolean is(FileStatus file) {
    return file.inode() == first.status().inode();
  }

  @Override
  public String lockKey() {
    return ChannelContent.withoutHandle(first.byNumber());
  }
}
