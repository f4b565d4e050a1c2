package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests `-o writeback` against a real kernel and cluster.
class WriteBackMountTest extends MountFixture {
  private MountProcess mountWriteBack() throws IOException {
    Path home = Files.createDirectories(directory.resolve("home"));
    CliRun cli = CliRun.of(cluster.orElseThrow(), home, List.of("alice"));
    mounts.add(MountProcess.start(cli, directory.resolve("mount"), "-o", "writeback", remote));
    return mounts.getLast();
  }

  @Test
  void p2RandomOperationsMatchLocalFileSystemOnBothClients() throws Exception {
    Path script = Path.of(getClass().getResource("/random-operations.py").toURI());
    String command =
        "python3 '%s' local '%s' '%s' %d %d"
            .formatted(
                script,
                mountWriteBack().dir(),
                dir("one"),
                Long.getLong("seed", 1),
                Integer.getInteger("skerry.rounds", 6));
    assertEquals("", shell(directory, command));
  }

  @Test
  void otherClientsSeeTheAcknowledgedAttributesAndInodeNumbers() throws Exception {
    MountProcess mount = mountWriteBack();
    String listing = "stat -c '%n %i %a %u %g %s %Y' new/dir new/dir/file new/dir/link";
    String before =
        shell(
            mount.dir(),
            """
            mkdir -p new/dir && echo data > new/dir/file && ln -s file new/dir/link &&
            chmod 440 new/dir/file && touch -h -d @5 new/dir/file new/dir && chmod 550 new/dir &&
            """
                + listing);
    assertEquals(3, before.lines().count(), before);
    assertEquals(before, shell(dir("one"), listing));
    assertEquals(
        "ok",
        python(
            mount.dir(),
            """
            os.mkdir('objects')
            file = os.open('objects/large', os.O_CREAT | os.O_WRONLY, 0o444)
            for _ in range(3): os.write(file, bytes(500000))
            print(call('close', file))
            """));
    mount.stop();
    assertArrayEquals(new byte[1_500_000], readCommitted("objects/large"));
  }

  @Test
  void p2KernelForgetsDirectoryThatAnotherClientRenames() throws Exception {
    String script =
        """
        for i in range(20):
          os.makedirs(f'{i}/old')
          os.stat(f'{i}/old')
          os.rename(f'%1$s/{i}/old', f'%1$s/{i}/new')
          assert not os.path.exists(f'{i}/old')
        """
            .formatted(dir("one"));
    assertEquals("", python(mountWriteBack().dir(), script));
  }

  @Test
  void syncAndUnmountReportDeferredQuotaFailure() throws Exception {
    MountProcess mount = exceedQuota();
    assertEquals(
        "EDQUOT ok",
        python(
            mount.dir(), "new = os.open('new', 0); print(call('fsync', new), call('fsync', new))"));
    assertTrue(mount.log().contains(remote + "/new/lost: not saved"), mount.log());
    assertFalse(Files.exists(mount.dir().resolve("new/lost"), LinkOption.NOFOLLOW_LINKS));
    var failure = assertThrows(IllegalStateException.class, mount::unmount);
    assertTrue(failure.toString().contains(remote + "/new/lost: not saved"), failure.toString());
    assertFalse(Files.exists(mount.dir().resolve("new")));
    assertArrayEquals(bytes(10), readCommitted("new/saved"));
  }

  /// Keeps other tests from recalling a delegation, or from waiting for that of a killed mount.
  private void useNamespace(String name) throws IOException {
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(name).withOwner("alice"));
    }
    remote = "/" + name + "/test";
    files().createDirectory(remote, 0755);
  }

  private MountProcess exceedQuota() throws IOException {
    useNamespace("write-back-quota");
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.files().quotas().set(remote, 1_000, 3);
    }
    MountProcess mount = mountWriteBack();
    Path created = Files.createDirectory(mount.dir().resolve("new"));
    Files.write(created.resolve("saved"), bytes(10));
    Files.createSymbolicLink(created.resolve("lost"), Path.of("saved"));
    return mount;
  }

  @Test
  void p3CrashKeepsSyncedFilesAndLeavesNoGapOrTornFile() throws Exception {
    useNamespace("write-back-crash");
    MountProcess mount = mountWriteBack();
    assertEquals(
        "",
        python(
            mount.dir(),
            """
            os.mkdir('new')
            new = os.open('new', 0)
            for i in range(300):
              file = os.open(f'new/{i:03}', os.O_CREAT | os.O_WRONLY)
              for _ in range(3): os.write(file, bytes(4000))
              os.close(file)
              if i == 49: os.fsync(new)
            os.kill(%d, 9)
            """
                .formatted(mount.pid())));
    // Waits for the lease of the dead mount.
    List<FileStatus> saved = files().list(remote + "/new").toList();
    assertTrue(saved.size() >= 50, saved.size() + " files");
    for (int i = 0; i < saved.size(); i++) {
      FileStatus file = saved.get(i);
      assertEquals("%03d".formatted(i), file.name());
      boolean wasOpen = i >= 50 && i == saved.size() - 1 && file.size() == 0;
      assertTrue(wasOpen || file.size() == 12_000, file.toString());
    }
  }
}
