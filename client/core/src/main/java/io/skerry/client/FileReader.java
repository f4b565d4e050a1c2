package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.Closeable;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// One version of a file, open for reading. It never mixes two versions: when somebody changes the
/// file and its old bytes can no longer be had, reading fails with VERSION_CONFLICT. Safe from any
/// thread.
public interface FileReader extends Closeable {
  /// Takes a lock if nobody else's stands against it; an exclusive one of bytes only for who may
  /// write the file. The version that is open stays: who waits for what others write opens the file
  /// again.
  ///
  /// @return empty if somebody else's stands against it
  Optional<FileLock> tryLock(LockSpec wanted) throws SkerryException;

  /// The same, waiting for it.
  ///
  /// @return empty if it could not be had in this time
  /// @throws InterruptedException if the thread was interrupted; then the lock was not taken
  Optional<FileLock> lock(LockSpec wanted, Duration timeout)
      throws SkerryException, InterruptedException;

  /// The file as it was when it was opened.
  FileStatus status();

  /// A path that leads to the file for as long as it is open here, whatever becomes of its names.
  String byNumber();

  long size();

  /// Reads from any position; best for few, large or scattered reads.
  ///
  /// @return how many bytes were read: all that were asked for, fewer at the end, -1 behind it
  int read(long position, byte[] bytes, int offset, int length) throws SkerryException;

  /// Reads many ranges side by side, as many at a time as the client's parallelism. Each fetches
  /// its own blocks: ranges that lie within some KiB of each other are cheaper as one.
  ///
  /// @param ranges in any order; they may overlap in the file, but not in memory
  /// @throws SkerryException OUT_OF_RANGE, before anything is read, if one ends behind the file.
  ///   After any failure the targets stand where they stood, with undefined bytes
  void read(List<ReadRange> ranges) throws SkerryException;

  /// The whole content in order, fetched ahead. Each stream is for one thread.
  default InputStream stream() {
    return stream(0);
  }

  /// The content from a position on, in order, fetched ahead.
  InputStream stream(long from);

  /// Which storage nodes hold the bytes of a stretch, piece by piece, as of now. Costs nothing for
  /// what was opened last; further pieces of a large file cost a call each.
  List<ContentLocation> locations(long position, long length) throws SkerryException;

  /// Reads of other threads that are under way fail; locks are given back.
  @Override
  void close();
}
