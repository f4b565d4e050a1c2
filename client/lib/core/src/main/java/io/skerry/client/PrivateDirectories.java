package io.skerry.client;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.Set;

/// Finds the private directories inside shares. One outside them, such as a home directory,
/// withholds nothing from anybody, and copying from it is how files get shared.
public final class PrivateDirectories {
  private static final Set<ErrorCode> INVISIBLE =
      Set.of(ErrorCode.NOT_FOUND, ErrorCode.PERMISSION_DENIED, ErrorCode.ROLE_REFUSED);

  private PrivateDirectories() {}

  /// Returns whether a directory is one of them, or lies in one.
  public static boolean withhold(FileSystem files, String directory) throws SkerryException {
    try {
      String path = files.realPath(directory);
      int outermost =
          files.shares().covering(path).stream()
              .flatMap(it -> it.path().stream())
              .mapToInt(String::length)
              .reduce(path.length(), Math::min);
      for (; path.length() > outermost; path = path.substring(0, path.lastIndexOf('/'))) {
        if (files.stat(path).isPrivate()) {
          return true;
        }
      }
    } catch (SkerryException e) {
      if (!INVISIBLE.contains(e.errorCode())) {
        throw e;
      }
    }
    return false;
  }

  /// Returns what the copy of an entry must withhold because it leaves one of them.
  public static Restrictions ofCopy(FileSystem from, String source, FileSystem to, String target)
      throws SkerryException {
    return withhold(from, parent(source)) && !withhold(to, parent(target))
        ? Restrictions.PRIVATE
        : Restrictions.NONE;
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }
}
