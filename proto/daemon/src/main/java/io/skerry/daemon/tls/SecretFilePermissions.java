package io.skerry.daemon.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Checks the permissions of files that contain keys or tokens.
public final class SecretFilePermissions {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> MOUNTED_SECRET =
      PosixFilePermissions.fromString("r--r-----");

  private SecretFilePermissions() {}

  /// Returns whether users other than the owner can access the file. A root-owned file with mode
  /// 0440 counts as private, because container platforms mount secrets that way and the mode cannot
  /// be changed.
  ///
  /// @throws IOException if the file's attributes cannot be read
  public static boolean isAccessibleToOthers(Path file) throws IOException {
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
    return !OWNER_ONLY.containsAll(mode)
        && !(mode.equals(MOUNTED_SECRET) && Files.getAttribute(file, "unix:uid").equals(0));
  }
}
