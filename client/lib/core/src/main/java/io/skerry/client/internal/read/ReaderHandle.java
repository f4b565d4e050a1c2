package io.skerry.client.internal.read;

import io.skerry.client.ContentLocation;
import io.skerry.client.DataRun;
import io.skerry.client.FileLock;
import io.skerry.client.FileLocks;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.LockSpec;
import io.skerry.client.ReadRange;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.lock.HandleLocks;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The caller's handle to a [ContentReader]: validates arguments and owns the advisory locks.
public final class ReaderHandle implements FileReader {
  private final ContentReader content;
  private final HandleLocks locks;

  public ReaderHandle(ContentReader content, FileLocks locks) {
    this.content = content;
    this.locks = new HandleLocks(locks, this::inodePath, () -> {});
  }

  @Override
  public Optional<FileLock> tryLock(LockSpec spec) throws SkerryException {
    return locks.tryLock(spec);
  }

  @Override
  public Optional<FileLock> lock(LockSpec spec, Duration timeout)
      throws SkerryException, InterruptedException {
    return locks.lock(spec, timeout);
  }

  @Override
  public FileStatus status() {
    return content.status();
  }

  @Override
  public String inodePath() {
    return content.inodePath().text();
  }

  @Override
  public long size() {
    return content.status().size();
  }

  @Override
  public int read(long position, byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (position < 0) {
      throw new IllegalArgumentException("negative position: " + position);
    }
    return content.read(position, bytes, offset, length);
  }

  @Override
  public void read(List<ReadRange> ranges) throws SkerryException {
    content.read(List.copyOf(ranges));
  }

  @Override
  public InputStream stream(long from, long length) {
    if (length < 0) {
      throw new IllegalArgumentException("negative length: " + length);
    }
    if (from < 0) {
      throw new IllegalArgumentException("negative position: " + from);
    }
    return content.stream(from, length);
  }

  @Override
  public List<DataRun> runs() throws SkerryException {
    return content.runs();
  }

  @Override
  public List<ContentLocation> locations(long position, long length) throws SkerryException {
    if (position < 0 || length < 0) {
      throw new IllegalArgumentException(
          "invalid range: position " + position + ", length " + length);
    }
    return content.locations(position, length);
  }

  @Override
  public long nextData(long from) throws SkerryException {
    return content.seek(from, /* hole= */ false);
  }

  @Override
  public long nextHole(long from) throws SkerryException {
    return content.seek(from, /* hole= */ true);
  }

  @Override
  public void close() {
    locks.close();
    content.close();
  }
}
