package io.skerry.client.nio;

import io.skerry.client.LinkPolicy;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;

/// Implements `checkAccess`. Only the metadata service knows the shares and roles at a path.
final class AccessCheck {
  private AccessCheck() {}

  /// @throws IOException if the file does not exist or any of the modes is denied
  static void check(SkerryPath path, AccessMode... modes) throws IOException {
    Attributes.stat(path, LinkPolicy.FOLLOW);
    int requestedBits = 0;
    for (AccessMode mode : modes) {
      requestedBits |=
          switch (mode) {
            case READ -> 4;
            case WRITE -> 2;
            case EXECUTE -> 1;
          };
    }
    if (requestedBits == 0) {
      return;
    }
    boolean link = Attributes.stat(path, LinkPolicy.NO_FOLLOW).isSymbolicLink();
    String real = (link ? RealPath.resolve(path, LinkPolicy.FOLLOW) : path).clientPath();
    int bits = requestedBits;
    if (!real.equals("/")) {
      NioExceptions.run(path, () -> path.files().access(real, bits));
    } else if ((bits & 2) != 0) {
      throw new AccessDeniedException(path.toString());
    }
  }
}
