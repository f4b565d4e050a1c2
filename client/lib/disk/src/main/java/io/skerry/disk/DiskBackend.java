package io.skerry.disk;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.OperatingSystem;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The ways in which transfers and sync access local files (ADR 0057, ADR 0076).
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

  /// Starts to link the native calls in the background. A failure recurs on first use.
  public void preload() {
    if (this == LINUX) {
      var _ = CompletableFuture.supplyAsync(() -> Libc.GETEUID.call());
    }
  }

  /// Opens a directory for reading, following links.
  ///
  /// @param label the [Descriptor#path] of the result
  public Descriptor openRoot(Path root, String label) throws IOException {
    return this == LINUX
        ? LinuxDescriptor.openRoot(root, label)
        : PortableDescriptor.openRoot(root, label);
  }

  /// Returns a descriptor of whatever directory a path leads to, following links. It needs no read
  /// permission, and serves only for operations on the entries.
  public Descriptor locate(Path directory) throws IOException {
    return this == LINUX ? LinuxDescriptor.locate(directory) : PortableDescriptor.locate(directory);
  }

  /// Returns the status of a path, or [Stat#ABSENT].
  ///
  /// @param follow whether to follow a final symbolic link
  public Stat status(Path path, boolean follow) throws IOException {
    return this == LINUX ? LinuxStatus.ofPath(path, follow) : PortableStatus.find(path, follow, "");
  }

  /// Returns the effective user ID of this process, or [Stat#NO_ID].
  ///
  /// @param path any path of the file system
  public int userId(Path path) throws IOException {
    return this == LINUX ? (int) Libc.GETEUID.call() : PortableFiles.userId(path);
  }

  /// Returns the users of this machine, as far as the backend can look them up.
  public NameService users() {
    return this == LINUX ? SystemNames.USERS : NameService.EMPTY;
  }

  /// Like [#users], for groups.
  public NameService groups() {
    return this == LINUX ? SystemNames.GROUPS : NameService.EMPTY;
  }

  /// Returns the names that are left out when a directory is uploaded or synchronized.
  public Set<String> ignoredNames() {
    return this == PORTABLE ? DESKTOP_FILES : Set.of();
  }
}
