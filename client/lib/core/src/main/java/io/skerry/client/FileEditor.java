package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/// A file open for random reads and writes. Thread-safe; reads run concurrently.
///
/// Writes are durable and visible to other clients once [#sync] or [#close] returns. The editor
/// always sees its own writes, because it commits before reading a modified range or past the end.
/// If two editors write the same bytes, the later commit wins. Any method that writes or commits
/// may fail with the errors listed in [FileWriter].
public interface FileEditor extends Closeable {
  /// Acquires an advisory lock without waiting. Subsequent reads see all data committed before the
  /// lock was granted.
  ///
  /// @return the lock, or empty if another owner holds a conflicting one
  /// @throws SkerryException TOO_MANY_LOCKS; LOCK_LOST if an earlier lock on the file was lost
  Optional<FileLock> tryLock(LockSpec spec) throws SkerryException;

  /// Like [#tryLock], but waits up to `timeout` for conflicting locks to be released.
  ///
  /// @return the lock, or empty on timeout
  /// @throws SkerryException DEADLOCK if waiting would deadlock
  /// @throws InterruptedException if interrupted; the lock is not acquired
  Optional<FileLock> lock(LockSpec spec, Duration timeout)
      throws SkerryException, InterruptedException;

  /// Reads up to `length` bytes into `bytes`, starting at array index `offset`.
  ///
  /// @param position byte offset in the file
  /// @return the number of bytes read, which is short only at the end of the file; -1 at or past
  ///   the end
  int read(long position, byte[] bytes, int offset, int length) throws SkerryException;

  /// Returns a sequential stream with read-ahead over the current data. If that version becomes
  /// unavailable, the stream continues with a newer one. A later write invalidates the stream.
  ///
  /// @param from byte offset at which to start
  InputStream stream(long from) throws SkerryException;

  /// Writes `length` bytes from `bytes`, starting at array index `offset`. Writing past the end
  /// leaves a hole.
  ///
  /// @param position byte offset in the file; ignored in append mode, where data goes to the end of
  ///   the file at commit time
  void write(long position, byte[] bytes, int offset, int length) throws SkerryException;

  /// Returns the size in bytes, including uncommitted writes. In append mode this commits first.
  long size() throws SkerryException;

  /// Commits, then shrinks or zero-extends the file to `size` bytes.
  void truncate(long size) throws SkerryException;

  /// Like [#truncate], but only if the file, including other clients' commits, is longer than
  /// `size`.
  void shrink(long size) throws SkerryException;

  /// Makes everything written so far durable and visible, like fsync.
  void sync() throws SkerryException;

  /// Like [#sync()], and sets attributes in the same commit. They apply only if there are
  /// uncommitted writes and the caller owns the file; check [#status].
  void sync(CommitAttributes attributes) throws SkerryException;

  /// Returns an inode-based path that stays valid while the file is open, even after a rename or
  /// unlink.
  String inodePath();

  /// Returns the attributes as of the most recent open, commit or refresh.
  FileStatus status();

  /// Returns whether a sticky error has discarded the uncommitted writes; see [FileWriter].
  boolean hasFailed();

  /// Commits pending writes and releases all locks. Idempotent.
  @Override
  void close() throws SkerryException;

  /// Closes the file, discards uncommitted writes and releases all locks.
  void abort();
}
