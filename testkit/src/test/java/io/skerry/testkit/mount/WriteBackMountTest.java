package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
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
    String listing =
        "stat -c '%n %i %a %u %g %s %b %h %x %y %z' new new/dir new/dir/file new/dir/link";
    String before =
        shell(
            mount.dir(),
            """
            mkdir -p new/dir && echo data > new/dir/file && ln -s file new/dir/link &&
            chmod 440 new/dir/file && touch -h -d @5 new/dir/file new/dir && chmod 550 new/dir &&
            """
                + listing);
    assertEquals(4, before.lines().count(), before);
    assertEquals(before, shell(dir("one"), listing));
    assertEquals(before, shell(mount.dir(), listing));
    assertCommitsAndRecallsChangeNoAttribute(mount.dir());
    assertTemporaryFileCanBeLinkedIntoQueuedDirectory(mount.dir());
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

  /// An archiver takes any difference for a modification.
  private void assertCommitsAndRecallsChangeNoAttribute(Path dir) throws Exception {
    String script =
        """
        def status(path):
          s = os.lstat(path)
          return path, tuple(s), s.st_blocks, s.st_atime_ns, s.st_mtime_ns, s.st_ctime_ns
        for top in 'synced', 'recalled':
          for name in 'a/b', 'from', 'to', 'emptied': os.makedirs(f'{top}/{name}')
          for name in 'a/f', 'from/f', 'emptied/f', 'a/g':
            with open(f'{top}/{name}', 'w') as file: file.write('x' * 20000)
          os.chmod(f'{top}/a/f', 0o600)
          os.rename(f'{top}/from/f', f'{top}/to/f')
          os.rename(f'{top}/a/g', f'{top}/a/h')
          os.unlink(f'{top}/emptied/f')
          os.symlink('f', f'{top}/a/link')
          os.chmod(f'{top}/a/b', 0o700)
          unclosed = os.open(f'{top}/a/open', os.O_CREAT | os.O_WRONLY)
          os.write(unclosed, b'data')
          names = '. a a/b a/f a/h a/link a/open from to to/f emptied'.split()
          before = [status(f'{top}/{name}') for name in names]
          os.fsync(os.open(top, 0)) if top == 'synced' else os.listdir(f'%s/{top}')
          for old in before: assert status(old[0]) == old, (old, status(old[0]))
        """
            .formatted(dir("one"));
    assertEquals("", python(dir, script));
  }

  private void assertTemporaryFileCanBeLinkedIntoQueuedDirectory(Path dir) throws Exception {
    String script =
        """
        os.makedirs('queued/dir')
        file = os.open('queued/dir', os.O_TMPFILE | os.O_WRONLY, 0o644)
        os.write(file, b'data')
        print(flink(file, 'queued/dir/f'), open('queued/dir/f').read(), os.listdir('queued/dir'))
        """;
    assertEquals("ok data ['f']", python(dir, script));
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
    // Waits for the lease of the dead mount, which starts again if the group's leader changes.
    ClientConfig patient =
        cluster.orElseThrow().config("alice", "a").withCallTimeout(Duration.ofMinutes(3));
    List<FileStatus> saved;
    try (Skerry client = Skerry.connect(patient)) {
      saved = client.files().list(remote + "/new").toList();
    }
    assertTrue(saved.size() >= 50, saved.size() + " files");
    for (int i = 0; i < saved.size(); i++) {
      FileStatus file = saved.get(i);
      assertEquals("%03d".formatted(i), file.name());
      boolean wasOpen = i >= 50 && i == saved.size() - 1 && file.size() == 0;
      assertTrue(wasOpen || file.size() == 12_000, file.toString());
    }
  }
}
