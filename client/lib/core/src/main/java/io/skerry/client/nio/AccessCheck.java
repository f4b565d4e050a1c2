package io.skerry.client.nio;

import io.skerry.client.AclEntry;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.util.List;

/// Implements `checkAccess` on the client. The result is advisory: the metadata service checks
/// permissions again on every operation.
final class AccessCheck {
  private AccessCheck() {}

  /// @throws IOException if the file does not exist or any of the modes is denied
  static void check(SkerryPath path, AccessMode... modes) throws IOException {
    FileStatus file = Attributes.stat(path, LinkPolicy.FOLLOW);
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
    if (file.isHistory()) {
      // Only the server knows the present permissions.
      String real = RealPath.resolve(path, LinkPolicy.FOLLOW).clientPath();
      int bits = requestedBits;
      NioExceptions.run(path, () -> path.files().access(real, bits));
      return;
    }
    UserAccount caller = NioExceptions.call(path, () -> path.getFileSystem().accounts().caller());
    List<AclEntry> acl =
        file.hasAcl()
            ? NioExceptions.call(path, () -> path.files().attributes().acl(file.path()).access())
            : List.of();
    if (!new FileAcls(file, acl, List.of()).allows(caller, requestedBits)) {
      throw new AccessDeniedException(path.toString());
    }
  }
}
