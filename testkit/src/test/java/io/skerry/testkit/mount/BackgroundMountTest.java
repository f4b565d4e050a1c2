package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.support.CliRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the daemon that `skerry mount` starts, through a minimal launcher script.
class BackgroundMountTest extends MountFixture {
  private CliRun cli() throws Exception {
    return CliRun.of(cluster.orElseThrow(), directory.resolve("home"), List.of("alice"));
  }

  @BeforeEach
  void installLauncher() throws Exception {
    List<String> java = MountProcess.javaCommand(cli().home());
    java.add(3, "-Dskerry.home=" + directory);
    Files.writeString(
        directory.resolve("launcher"),
        "#!/bin/sh\necho $$ >pid\nexec '" + String.join("' '", java) + "' \"$@\"\n");
    shell(directory, "mkdir bin mnt; install launcher bin/skerry");
  }

  @AfterEach
  void detach() throws Exception {
    shell(directory, "fusermount3 -uz mnt");
  }

  private boolean isMounted() throws Exception {
    return Files.readString(Path.of("/proc/self/mountinfo")).contains(directory + "/mnt ");
  }

  @Test
  void daemonCoversItsLogAndHoldsNothingOfTheCaller() throws Exception {
    String variables = "XDG_STATE_HOME=$PWD/mnt XDG_CACHE_HOME=$PWD/cache";
    assertEquals(
        "",
        shell(
            directory,
            variables + " bin/skerry mount -o content_cache=64 " + remote + " mnt/. 7>inherited"));
    assertTrue(isMounted());
    assertTrue(Files.isDirectory(directory.resolve("cache/skerry/content")));
    assertEquals("/", shell(directory, "readlink /proc/$(cat pid)/cwd"));
    assertFalse(shell(directory, "ls -l /proc/$(cat pid)/fd").contains("inherited"));
    cli().succeed("unmount", directory + "/mnt");
    await("the daemon to log its exit")
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            Files.readString(directory.resolve("mnt/skerry/mount.log")).contains("unmounted: "));
  }

  @Test
  void daemonUnmountsIfTheCommandDiesBeforeConfirming() throws Exception {
    Process daemon =
        new ProcessBuilder(
                "env", "SKERRY_MOUNT_DAEMON=1", "bin/skerry", "mount", "-f", remote, "mnt")
            .directory(directory.toFile())
            .start();
    try {
      await("the mount to appear").atMost(Duration.ofMinutes(1)).until(this::isMounted);
      daemon.getOutputStream().close();
      await("the daemon to exit").atMost(Duration.ofMinutes(1)).until(() -> !daemon.isAlive());
      assertFalse(isMounted());
    } finally {
      daemon.destroyForcibly();
    }
  }

  @Test
  void refusesToCoverItsCache() throws Exception {
    String error =
        shell(
            directory,
            "ln -s mnt link; XDG_CACHE_HOME=$PWD/link/new bin/skerry mount " + remote + " mnt");
    assertTrue(error.contains("mounting here would hide"), error);
    assertFalse(isMounted());
  }
}
