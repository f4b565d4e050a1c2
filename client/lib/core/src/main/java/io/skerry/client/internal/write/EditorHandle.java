package io.skerry.client.internal.write;

import io.skerry.client.CommitAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLock;
import io.skerry.client.FileLocks;
import io.skerry.client.FileStatus;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.lock.HandleLocks;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// The caller's handle to a [ContentEditor]: validates arguments and owns the advisory locks.
public final class EditorHandle implements FileEditor {
  private final ContentEditor content;
  private final HandleLocks locks;

  public EditorHandle(ContentEditor content, FileLocks locks) {
    this.content = content;
    this.locks = new HandleLocks(locks, this::inodePath, content::sync);
  }

  @Override
  public Optional<FileLock> tryLock(LockSpec spec) throws SkerryException {
    Optional<FileLock> lock = locks.tryLock(spec);
    content.refresh();
    return lock;
  }

  @Override
  public Optional<FileLock> lock(LockSpec spec, Duration timeout)
      throws SkerryException, InterruptedException {
    Optional<FileLock> lock = locks.lock(spec, timeout);
    content.refresh();
    return lock;
  }

  @Override
  public int read(long position, byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    requirePosition(position);
    return content.read(position, bytes, offset, length);
  }

  @Override
  public InputStream stream(long from) throws SkerryException {
    requirePosition(from);
    return content.stream(from);
  }

  @Override
  public void write(long position, byte[] bytes, int offset, int length) throws SkerryException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    requirePosition(position);
    content.write(position, bytes, offset, length);
  }

  private static void requirePosition(long position) {
    if (position < 0) {
      throw new IllegalArgumentException("negative position: " + position);
    }
  }

  @Override
  public long size() throws SkerryException {
    return content.size();
  }

  @Override
  public void truncate(long size) throws SkerryException {
    requirePosition(size);
    content.truncate(size);
  }

  @Override
  public void shrink(long size) throws SkerryException {
    requirePosition(size);
    content.shrink(size);
  }

  @Override
  public void sync() throws SkerryException {
    content.sync();
  }

  @Override
  public void sync(CommitAttributes attributes) throws SkerryException {
    content.sync(attributes);
  }

  @Override
  public String inodePath() {
    return content.inodePath().text();
  }

  @Override
  public boolean hasFailed() {
    return content.hasFailed();
  }

  @Override
  public FileStatus status() {
    return content.status();
  }

  @Override
  public void close() throws SkerryException {
    try {
      content.close();
    } finally {
      locks.close();
    }
  }

  @Override
  public void abort() {
    content.abort();
    locks.close();
  }
}
