package io.skerry.daemon.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecretFilePermissionsTest {
  private static boolean isExposedWithMode(Path file, String mode) throws IOException {
    return SecretFilePermissions.isAccessibleToOthers(
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode)));
  }

  @Test
  void groupAccessIsAllowedOnlyForReadOnlyRootOwnedFiles(@TempDir Path dir) throws IOException {
    Path key = Files.createFile(dir.resolve("key"));
    assertFalse(isExposedWithMode(key, "rw-------"));
    for (String mode : List.of("rw-r-----", "r--rw----", "r--r--r--")) {
      assertTrue(isExposedWithMode(key, mode), mode);
    }
    if (Files.getAttribute(key, "unix:uid").equals(0)) {
      assertFalse(isExposedWithMode(key, "r--r-----"));
      Files.setAttribute(key, "unix:uid", 4711);
    }
    assertTrue(isExposedWithMode(key, "r--r-----"));
  }
}
