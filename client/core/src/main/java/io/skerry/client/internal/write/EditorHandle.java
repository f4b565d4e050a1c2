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
    this.locks = new HandleLocks(locks, this::byNumber, content::sync);
  }

  @Override
  public Optional<FileLock> tryLock(LockSpec wanted) throws SkerryException {
    Optional<FileLock> lock = locks.tryLock(wanted);
    content.look();
    return lock;
  }

  @Override
  public Optional<FileLock> lock(LockSpec wanted, Duration timeout)
      throws SkerryException, InterruptedException {
    Optional<FileLock> lock = locks.lock(wanted, timeout);
    content.look();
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
  public void cut(long size) throws SkerryException {
    requirePosition(size);
    content.cut(size);
  }

  @Override
  public void sync() throws SkerryException {
    content.sync();
  }

  @Override
  public void sync(CommitAttributes given) throws SkerryException {
    content.sync(given);
  }

  @Override
  public String byNumber() {
    return content.byNumber().text();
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
      locks.end();
    }
  }

  @Override
  public void abort() {
    content.abort();
    locks.end();
  }
}
