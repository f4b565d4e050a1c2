package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A device that is limited to a directory works there with the commands, folder sync and a mount.
class LimitedDeviceTest extends MountFixture {
  private CliRun device;
  private String scope = "";

  @BeforeEach
  void join() throws IOException {
    scope = remote + "/in";
    files().createDirectory(scope, 0755);
    Contents.write(files(), remote + "/sibling", new byte[1]);
    CliRun admin = CliRun.of(cluster.orElseThrow(), directory.resolve("admin"), List.of("admin"));
    device = new CliRun(Files.createDirectory(directory.resolve("device")));
    device.succeed("join", admin.succeed("token", "create", "user", "alice", "--path", scope));
  }

  private void assertRefused(String reason, String... command) {
    CliRun.Result result = device.run(List.of(command));
    assertNotEquals(0, result.exitCode());
    assertTrue(result.err().contains(reason), result::toString);
  }

  @Test
  void transfersAndSynchronizesOnlyItsDirectory() throws IOException {
    Path tree = Files.createDirectories(device.home().resolve("tree/sub"));
    Files.write(tree.resolve("small"), bytes(10));
    Files.write(tree.resolve("large"), bytes(3 << 20));
    device.succeed("put", "-r", "tree", scope + "/tree");
    device.succeed("get", "-r", scope + "/tree", "copy");
    assertArrayEquals(bytes(3 << 20), Files.readAllBytes(device.home().resolve("copy/sub/large")));
    assertEquals("demo", device.succeed("ls", "/"));
    assertEquals("in", device.succeed("ls", remote));
    assertRefused("limited to one directory", "get", remote + "/sibling", "sibling");
    assertRefused("limited to one directory", "put", "tree/sub/small", remote + "/new");
    assertRefused("same limits", "token", "create", "access", "--path", remote);

    device.succeed("sync", "folder", scope);
    Files.write(device.home().resolve("folder/tree/sub/large"), bytes(2 << 20));
    Contents.write(files(), scope + "/down", bytes(20));
    device.succeed("sync", "folder", scope);
    assertArrayEquals(bytes(2 << 20), readCommitted("in/tree/sub/large"));
    assertArrayEquals(bytes(20), Files.readAllBytes(device.home().resolve("folder/down")));

    files().rename(scope, remote + "/renamed", false);
    device.succeed("stat", remote + "/renamed/down");
    files().deleteTree(remote + "/renamed");
    assertRefused("has been deleted", "ls", "/demo");
  }

  @Test
  void mountShowsOnlyItsDirectory() throws Exception {
    mounts.add(MountProcess.start(device, directory.resolve("mnt"), remote));
    String script =
        """
        set -e; ls; cat sibling 2>/dev/null || echo refused; cd in
        mkdir -p d/e; head -c 3000000 /dev/zero >d/e/large; echo x >d/f; cp -a d copy
        sed -i s/x/y/ copy/f; ln copy/f link; mv d moved; chmod 600 link; cat link; df . >/dev/null
        exec 3>moved/temporary 4<moved/temporary; rm moved/temporary; echo unlinked >&3
        sync /dev/fd/3; cat <&4
        ln -s ../sibling out; cat out 2>/dev/null || echo refused
        """;
    assertEquals("in\nrefused\ny\nunlinked\nrefused", shell(directory.resolve("mnt"), script));
    assertArrayEquals(new byte[3_000_000], readCommitted("in/copy/e/large"));
  }
}
