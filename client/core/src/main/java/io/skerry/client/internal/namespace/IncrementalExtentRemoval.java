package io.skerry.client.internal.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;

/// Takes content away that lies in more extents than one change may take: part by part, from the
/// end. Whoever looks meanwhile sees the file as it is after some of the parts.
public final class IncrementalExtentRemoval {
  private IncrementalExtentRemoval() {}

  /// A change that makes a file end somewhere.
  @FunctionalInterface
  public interface Cut {
    FileStatus to(long size) throws SkerryException;
  }

  /// The size of the file as it is.
  @FunctionalInterface
  public interface Size {
    long now() throws SkerryException;
  }

  /// A change that makes a hole.
  @FunctionalInterface
  public interface Punch {
    FileStatus at(long offset, long length) throws SkerryException;
  }

  /// Cuts a file, at once if that is possible.
  public static FileStatus truncate(long size, Cut cut, Size before) throws SkerryException {
    SkerryException tooMuch;
    try {
      return cut.to(size);
    } catch (SkerryException e) {
      tooMuch = e;
    }
    long end = tooMuch.errorCode() == ErrorCode.FILE_TOO_LARGE ? before.now() : size;
    long part = (end - size) / 2;
    while (part > 0) {
      long next = Math.max(size, end - part);
      try {
        FileStatus status = cut.to(next);
        if (next == size) {
          return status;
        }
        end = next;
        part = Math.min(2 * part, end - size);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.FILE_TOO_LARGE) {
          throw e;
        }
        part /= 2;
      }
    }
    throw tooMuch;
  }

  /// Makes a hole, at once if that is possible.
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
