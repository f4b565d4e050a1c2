package io.skerry.client;

import io.skerry.client.error.SkerryException;
import java.io.OutputStream;

/// The content of one file being written. Nothing of it is visible before {@link #sync} or {@link
/// #close} returns; then it is durable as well. An error sticks: every later call fails with it.
public abstract class FileWriter extends OutputStream {
  @Override
  public abstract void write(int b) throws SkerryException;

  @Override
  public abstract void write(byte[] bytes) throws SkerryException;

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws SkerryException;

  /// Makes everything written so far durable and visible, like fsync.
  public abstract void sync() throws SkerryException;

  /// Commits the rest: when this returns, every reader that opens the file sees it. Closing again
  /// does nothing.
  @Override
  public abstract void close() throws SkerryException;

  /// Ends without a commit. What was there before the last {@link #sync} or the opening stays; a
  /// file that was only just created goes away again. Does nothing after {@link #close}.
  public abstract void abort();

  /// The file as of its creation or the last commit.
  ///
  /// @throws IllegalStateException if it appears with its first commit, and before that
  public abstract FileStatus status();

  /// Bytes written so far.
  public abstract long position();
}
