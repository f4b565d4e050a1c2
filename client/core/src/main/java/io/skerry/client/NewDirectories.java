package io.skerry.client;

import io.skerry.client.metadata.NamespaceCalls;
import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.types.ErrorCode;

/// Makes directories and those that lead to them; what is there is left as it is.
final class NewDirectories {
  /// Others may remove what was just made, or found.
  private static final int ATTEMPTS = 8;

  private final NamespaceCalls names;
  private final int mode;
  private final int umask;

  NewDirectories(NamespaceCalls names, int mode, int umask) {
    this.names = names;
    this.mode = mode;
    this.umask = umask;
  }

  void make(RemotePath wanted) throws SkerryException {
    for (int attempt = 1; ; attempt++) {
      try {
        makeOnce(wanted);
        return;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void makeOnce(RemotePath wanted) throws SkerryException {
    if (wanted.isTop()) {
      return;
    }
    if (wanted.isNamespaceRoot()) {
      requireDirectory(names.stat(wanted));
      return;
    }
    try {
      makeLast(wanted);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      makeOnce(wanted.parent());
      makeLast(wanted);
    }
  }

  private void makeLast(RemotePath path) throws SkerryException {
    try {
      FileStatus unused = names.makeDirectory(path, mode, umask);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      requireDirectory(names.stat(path, Links.FOLLOW));
    }
  }

  private static void requireDirectory(FileStatus status) throws SkerryException {
    if (!status.isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, status.path());
    }
  }
}
