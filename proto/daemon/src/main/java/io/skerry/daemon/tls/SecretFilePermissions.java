package io.skerry.daemon.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Who may read the keys and tokens of a server.
public final class SecretFilePermissions {
  private static final Set<PosixFilePermission> OF_OWNER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> LENT = PosixFilePermissions.fromString("r--r-----");

  private SecretFilePermissions() {}

  /// Whether anybody but its owner may read or write a file. Root may lend one to a group by mode
  /// 0440: so secrets are mounted into containers, where nobody can change that.
  public static boolean openToOthers(Path file) throws IOException {
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
    return !OF_OWNER.containsAll(mode)
        && !(mode.equals(LENT) && Files.getAttribute(file, "unix:uid").equals(0));
  }
}
