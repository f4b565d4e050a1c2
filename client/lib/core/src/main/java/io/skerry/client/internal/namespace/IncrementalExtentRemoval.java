package io.skerry.client.internal.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;

/// Splits a truncate or hole punch that exceeds the extent limit of one command into steps, working
/// back from the end. Concurrent readers may see intermediate states.
public final class IncrementalExtentRemoval {
  private IncrementalExtentRemoval() {}

  /// Sends one truncate request.
  @FunctionalInterface
  public interface Truncate {
    FileStatus to(long size) throws SkerryException;
  }

  /// Fetches the current file size.
  @FunctionalInterface
  public interface SizeQuery {
    long get() throws SkerryException;
  }

  /// Sends one hole punch request.
  @FunctionalInterface
  public interface Punch {
    FileStatus at(long offset, long length) throws SkerryException;
  }

  /// Truncates a file, in one step if possible.
  public static FileStatus truncate(long size, Truncate truncate, SizeQuery currentSize)
      throws SkerryException {
    SkerryException firstFailure;
    try {
      return truncate.to(size);
    } catch (SkerryException e) {
      firstFailure = e;
    }
    long end = firstFailure.errorCode() == ErrorCode.FILE_TOO_LARGE ? currentSize.get() : size;
    long step = (end - size) / 2;
    while (step > 0) {
      long next = Math.max(size, end - step);
      try {
        FileStatus status = truncate.to(next);
        if (next == size) {
          return status;
        }
        end = next;
        step = Math.min(2 * step, end - size);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.FILE_TOO_LARGE) {
          throw e;
        }
        step /= 2;
      }
    }
    throw firstFailure;
  }

  /// Punches a hole, in one step if possible.
  public static FileStatus punch(long offset, long length, Punch punch) throws SkerryException {
    try {
      return punch.at(offset, length);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.FILE_TOO_LARGE || length < 2) {
        throw e;
      }
    }
    FileStatus unused = punch(offset + length / 2, length - length / 2, punch);
    return punch(offset, length / 2, punch);
  }
}
