package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// One version of a file, open for reading. Thread-safe.
///
/// Reads never mix versions: if the file changes and the old data is no longer available, they fail
/// with VERSION_CONFLICT. They also fail if no replica returns intact data in time or the caller
/// loses read permission.
public interface FileReader extends Closeable {
  /// Acquires an advisory lock without waiting. An exclusive byte-range lock requires write
  /// permission. The reader stays on its version; reopen the file to see the previous holder's
  /// writes.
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

  /// Returns the attributes at the time of opening.
  FileStatus status();

  /// Returns an inode-based path that stays valid while the file is open, even after a rename or
  /// unlink.
  String inodePath();

  /// Returns the size of the open version in bytes.
  long size();

  /// Reads up to `length` bytes into `bytes`, starting at array index `offset`. Best for large or
  /// random reads; use [#stream] for sequential access.
  ///
  /// @param position byte offset in the file
  /// @return the number of bytes read, which is short only at the end of the file; -1 at or past
  ///   the end
  int read(long position, byte[] bytes, int offset, int length) throws SkerryException;

  /// Reads several ranges concurrently, up to the configured parallelism. Each range fetches its
  /// own blocks, so merge ranges that are within a few KiB of each other.
  ///
  /// After a failure, buffer positions are unchanged and buffer contents are undefined.
  ///
  /// @param ranges in any order; they may overlap in the file, but not in memory
  /// @throws SkerryException OUT_OF_RANGE, before anything is read, if a range extends past the end
  ///   of the file
  void read(List<ReadRange> ranges) throws SkerryException;

  /// Returns a stream with read-ahead over the whole file. The stream is not thread-safe.
  default InputStream stream() {
    return stream(0);
  }

  /// Like [#stream()], starting at byte offset `from`.
  default InputStream stream(long from) {
    return stream(from, Long.MAX_VALUE);
  }

  /// Like [#stream(long)], but ends after at most `length` bytes and does not read ahead past them.
  InputStream stream(long from, long length);

  /// Returns the whole file as consecutive runs, each as long as possible, so that clones have
  /// equal runs. Compaction changes the runs but not the version. Takes one request for each page
  /// of extents that is not already loaded.
  List<DataRun> runs() throws SkerryException;

  /// Returns the current storage locations of a byte range. Takes one request for each page of
  /// extents that is not already loaded.
  ///
  /// @param position byte offset in the file
  /// @param length length in bytes
  List<ContentLocation> locations(long position, long length) throws SkerryException;

  /// Returns the first byte offset at or after `from` that is not in a hole, like `SEEK_DATA`, or
  /// [#size] if there is none.
  long nextData(long from) throws SkerryException;

  /// Returns the first byte offset at or after `from` that is in a hole, like `SEEK_HOLE`, or
  /// [#size] if there is none.
  long nextHole(long from) throws SkerryException;

  /// Closes the file and releases its locks. Reads in progress on other threads fail.
  @Override
  void close();
}
