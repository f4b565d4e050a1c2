package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.OutputStream;

/// A file open for sequential writing. Data becomes durable and visible when [#sync] or [#close]
/// returns; `flush` has no effect.
///
/// Writes are buffered, so an error may surface in a later call: QUOTA_EXCEEDED or NO_SPACE,
/// NOT_ENOUGH_REPLICAS if too few storage nodes accept the data, LOCK_LOST if a lock on the file
/// was lost, or OUTCOME_UNKNOWN if the result of a commit cannot be determined. Errors are sticky:
/// every subsequent call fails with the same error.
///
/// A timeout in an outage is not sticky, unless the data was written under a lock. A `write` that
/// fails has then accepted none of its bytes, and a later `sync` or `close` commits everything that
/// was accepted, exactly once. A failed `close` is final, so repeat `sync` until it succeeds.
/// Directly after a failed `write`, `close` refuses to replace a file or to create one on commit.
public abstract class FileWriter extends OutputStream {
  @Override
  public abstract void write(int b) throws SkerryException;

  @Override
  public abstract void write(byte[] bytes) throws SkerryException;

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws SkerryException;

  /// Makes everything written so far durable and visible, like fsync.
  public abstract void sync() throws SkerryException;

  /// Commits pending data and closes the file. Any reader that opens it afterwards sees the data.
  /// Idempotent.
  @Override
  public abstract void close() throws SkerryException;

  /// Closes the file and discards uncommitted data. A file that this writer created and never
  /// committed is removed. Has no effect after [#close].
  public abstract void abort();

  /// Returns the attributes as of the open or the last commit.
  ///
  /// @throws IllegalStateException before the first commit, with [CreateOptions#creatingOnCommit]
  public abstract FileStatus status();

  /// Returns the number of bytes written so far.
  public abstract long position();
}
