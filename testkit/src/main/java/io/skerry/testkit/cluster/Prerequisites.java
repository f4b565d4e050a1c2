package io.skerry.testkit.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.UncheckedIOException;

/// Skips an end-to-end test if the machine lacks a prerequisite, and reports which one.
public final class Prerequisites {
  private Prerequisites() {}

  /// Requires executables on the PATH.
  public static void programs(String... names) {
    for (String name : names) {
      assumeTrue(succeeds("sh", "-c", "command -v " + name), "needs " + name + " on the PATH");
    }
  }

  /// Requires root with the right to mount file systems, which a container may withhold.
  public static void root() {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    programs("mount");
    String effective = "0x$(sed -n 's/^CapEff:.//p' /proc/self/status)";
    assumeTrue(
        succeeds("sh", "-c", "test $((" + effective + " >> 21 & 1)) = 1"), "needs CAP_SYS_ADMIN");
  }

  /// Requires the means to create and mount an ext4 image.
  public static void loopDevices() {
    root();
    programs("mkfs.ext4", "fsfreeze", "fallocate", "perl", "losetup");
    assumeTrue(succeeds("losetup", "--find"), "needs a free loop device");
  }

  /// Requires FUSE, and the programs with which the mount tests make system calls.
  public static void fuse() {
    assumeTrue(
        succeeds("sh", "-c", "test -c /dev/fuse && : <>/dev/fuse"),
        "needs read and write access to /dev/fuse");
    programs("fusermount3", "python3", "perl", "flock", "fallocate");
    if ("root".equals(System.getProperty("user.name"))) {
      root();
    }
  }

  private static boolean succeeds(String... command) {
    try {
      Commands.run(command);
      return true;
    } catch (IllegalStateException | UncheckedIOException e) {
      return false;
    }
  }
}
