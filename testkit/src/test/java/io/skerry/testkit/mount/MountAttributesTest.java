package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.Skerry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests `stat` results for sparse files, out-of-range timestamps and unlinked inodes.
class MountAttributesTest extends MountFixture {
  @Test
  void blockCountExcludesHoles() throws Exception {
    String script =
        """
        truncate -s 1T image; stat -c %b image
        for at in 0 100000 268435455; do
          head -c 4096 /dev/urandom | dd of=image bs=4096 seek=$at conv=notrunc status=none
        done
        tar cSf image.tar image; mkdir out; tar xf image.tar -C out
        stat -c %b image out/image
        """;
    // Without an accurate block count, `tar` would read a full tebibyte.
    assertEquals("0\n24\n24", shell(dir("one"), "set -e; " + script));
    assertEquals(3 * 4_096, files().stat(remote + "/out/image").storedBytes());
    files().punchHole(remote + "/image", 0, 1_024);
    assertEquals("22", shell(dir("one"), "stat -c %b image"));
  }

  @Test
  void blockCountIncludesUncommittedWrites() throws Exception {
    String script =
        """
        f = os.open('file', os.O_CREAT | os.O_WRONLY)
        os.ftruncate(f, 1 << 20)
        before = os.fstat(f).st_blocks
        os.pwrite(f, b'x' * 512, 4096)
        waiting = os.fstat(f)
        os.fsync(f)
        print(before, waiting.st_blocks > 0, waiting.st_ctime_ns >= waiting.st_mtime_ns)
        print(os.fstat(f).st_blocks)
        """;
    assertEquals("0 True True\n1", python(dir("one"), script));
  }

  @Test
  void mappedWritesAreNotReportedAsHoles() throws Exception {
    shell(dir("one"), "truncate -s 1M image");
    String script =
        """
        import mmap
        reader = os.open('image', os.O_RDONLY)
        before = os.fstat(reader).st_blocks
        f = os.open('image', os.O_RDWR)
        pages = mmap.mmap(f, 0)
        pages[8192:8196] = b'data'
        print(before, os.fstat(reader).st_blocks, os.lseek(reader, 8192, os.SEEK_DATA))
        """;
    assertEquals("0 2048 8192", python(dir("one"), script));
    await("the block count to be updated after unmapping")
        .atMost(Duration.ofMinutes(1))
        .until(() -> shell(dir("one"), "stat -c %b image").equals("8"));
  }

  @Test
  void outOfRangeTimestampIsClampedWithoutDataLoss() throws Exception {
    String script =
        """
        for name, time in ('early', -11644473600), ('late', 1 << 40):
          f = os.open(name, os.O_CREAT | os.O_WRONLY)
          os.write(f, b'x')
          os.utime(f, (time, time))
          os.close(f)
          print(os.stat(name).st_mtime_ns // 10**9)
        """;
    assertEquals("-9223372036\n9223372036", python(dir("one"), script));
    assertArrayEquals(new byte[] {'x'}, readCommitted("early"));
  }

  @Test
  void openDirectoriesAndFifosSurviveUnlink() throws Exception {
    String script =
        """
        os.mkdir('removed', 0o710); os.mkdir('replaced', 0o711); os.mkdir('new')
        os.mkfifo('fifo', 0o600)
        names = 'removed', 'replaced', 'fifo'
        held = [os.open(name, os.O_RDONLY | os.O_NONBLOCK) for name in names]
        os.rmdir('removed'); os.rename('new', 'replaced'); os.unlink('fifo')
        print(*['%o %d' % (os.fstat(f).st_mode, os.fstat(f).st_nlink) for f in held])
        print(os.listdir(held[0]), os.path.exists('removed'), os.path.exists('fifo'))
        """;
    assertEquals("40710 0 40711 0 10600 0\n[] False False", python(dir("one"), script));
  }

  @Test
  void readdirReportsInodesOfDotEntries() throws Exception {
    Path dir = dir("one");
    Files.createDirectory(dir.resolve("inner"));
    String script =
        """
        libc.opendir.restype = ctypes.c_void_p
        libc.readdir.restype = ctypes.POINTER(ctypes.c_uint64)
        listing = ctypes.c_void_p(libc.opendir(b'inner'))
        print(libc.readdir(listing)[0], libc.readdir(listing)[0])
        """;
    assertEquals(
        files().stat(remote + "/inner").inode() + " " + files().stat(remote).inode(),
        python(dir, script));
  }

  @Test
  void timestampsAndLinkTextAreExact() throws Exception {
    String script =
        """
        for time in -2**63, -1, 0, 2**63 - 1:
          f = os.open('file', os.O_CREAT | os.O_WRONLY)
          os.write(f, b'x')
          os.utime(f, ns=(time, time))
          os.close(f)
          assert os.stat('file').st_mtime_ns == os.stat('file').st_atime_ns == time, time
        os.utime('file', (2**62, 2**62))
        os.symlink('a//b/', 'link')
        print(os.readlink('link'), call('symlink', bytes([255]), b'bad'))
        """;
    assertEquals("a//b/ EILSEQ", python(dir("one"), script));
  }

  @Test
  void statfsReportsUsedAndFreeInodes() throws Exception {
    Path dir = mount("own").dir();
    assertEquals("True", python(dir, "s = os.statvfs('.'); print(0 < s.f_ffree < s.f_files)"));
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.files().quotas().set(remote, 0, 10);
    }
    shell(dir, "touch a b c");
    assertEquals("10 " + (10 - files().space(remote).inodes()), shell(dir, "stat -f -c '%c %d' ."));
  }
}
