package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/// A file open for reading and writing at any position. What is written is durable and visible to
/// others when {@link #sync} or {@link #close} returns; the editor itself sees it at once, because
/// it commits before it reads those bytes, or behind the end. Where two editors write the same
/// bytes, the later commit wins. Safe from any thread; readers do not wait for each other.
public interface FileEditor extends Closeable {
  /// Takes a lock if nobody else's stands against it. What is read from then on is what was
  /// committed before.
  ///
  /// @return empty if somebody else's stands against it
  /// @throws SkerryException TOO_MANY_LOCKS, or LOCK_LOST if an earlier lock on the file was lost
  Optional<FileLock> tryLock(LockSpec wanted) throws SkerryException;

  /// The same, waiting for it.
  ///
  /// @return empty if it could not be had in this time
  /// @throws SkerryException DEADLOCK if those who have it wait for this file
  /// @throws InterruptedException if the thread was interrupted; then the lock was not taken
  Optional<FileLock> lock(LockSpec wanted, Duration timeout)
      throws SkerryException, InterruptedException;

  /// Reads from any position.
  ///
  /// @return how many bytes were read: all that were asked for, fewer at the end, -1 behind it
  int read(long position, byte[] bytes, int offset, int length) throws SkerryException;

  /// The content as it is now from a position on, in order, fetched ahead; what can be had no more
  /// of that, as it is later. A later write ends it.
  InputStream stream(long from) throws SkerryException;

  /// Writes at any position; a gap behind the end reads as zeros. An editor that appends writes to
  /// the end of the file as it is at the commit, whatever the position.
  void write(long position, byte[] bytes, int offset, int length) throws SkerryException;

  /// The size with everything that was written here. Appending editors commit to know it.
  long size() throws SkerryException;

  /// Commits, then cuts the file or extends it by zeros.
  void truncate(long size) throws SkerryException;

  /// The same only if the file is longer, with what others have committed until now.
  void cut(long size) throws SkerryException;

  /// Makes everything written so far durable and visible, like fsync.
  void sync() throws SkerryException;

  /// The same; the file gets these attributes in the same step, if something was written and the
  /// caller owns it: {@link #status} tells.
  void sync(CommitAttributes given) throws SkerryException;

  /// A path that leads to the file for as long as it is open here, whatever becomes of its names.
  String byNumber();

  /// The file as of its opening or the last commit, or as it was looked at since.
  FileStatus status();

  /// Commits the rest and gives back the locks. Closing again does nothing.
  @Override
  void close() throws SkerryException;

  /// Ends without a commit and gives back the locks.
  void abort();
}
