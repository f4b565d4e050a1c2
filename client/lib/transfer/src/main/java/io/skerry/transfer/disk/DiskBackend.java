package io.skerry.transfer.disk;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.OperatingSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Set;

/// The ways in which transfers and sync access local files (ADR 0057).
public enum DiskBackend {
  /// Linux system calls.
  LINUX,
  /// Only `java.nio.file`.
  PORTABLE;

  /// The environment variable whose value `1` selects [#PORTABLE] on Linux too.
  public static final String VARIABLE = "SKERRY_PORTABLE";

  /// Files in which the file managers of macOS and Windows keep their view of a directory.
  private static final Set<String> DESKTOP_FILES = Set.of(".DS_Store", "Thumbs.db");

  /// Returns the backend for the file system of a path.
  public static DiskBackend select(Path path, ProcessEnvironment user) {
    boolean linux =
        OperatingSystem.current() == OperatingSystem.LINUX
            && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch", ""))
            && path.getFileSystem().equals(FileSystems.getDefault());
    return linux && user.variable(VARIABLE).filter("1"::equals).isEmpty() ? LINUX : PORTABLE;
  }

  /// Returns the names that are left out when a directory is uploaded or synchronized.
  public Set<String> ignoredNames() {
    return this == PORTABLE ? DESKTOP_FILES : Set.of();
  }
}
