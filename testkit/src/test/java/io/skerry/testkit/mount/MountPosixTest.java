package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.client.AclEntry;
import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests POSIX semantics of file creation and of open files that other clients rename or unlink,
/// and Linux system calls that Java does not expose.
class MountPosixTest extends MountFixture {
  @Test
  void openFileSurvivesRemoteUnlinkAndReplace() throws Exception {
    Path dir = dir("one");
    Files.write(dir.resolve("read"), bytes(5_000));
    Files.write(dir.resolve("written"), bytes(5_000));
    Files.write(dir.resolve("new"), bytes(7));
    try (FileChannel read = FileChannel.open(dir.resolve("read"), READ);
        FileChannel written = FileChannel.open(dir.resolve("written"), READ, WRITE)) {
      files().delete(remote + "/read");
      files().rename(remote + "/new", remote + "/written", /* replace= */ true);
      assertEquals(List.of("written"), names(dir));
      assertEquals(5_000, read.size());
      assertArrayEquals(bytes(5_000), read(read, 0, 9_000));

      written.write(ByteBuffer.wrap(bytes(300)), 5_000);
      written.force(true);
      assertEquals(5_300, written.size());
      assertArrayEquals(bytes(300), read(written, 5_000, 1_000));
      written.truncate(100);
      assertEquals(100, written.size());
      assertEquals("0", statDescriptor(dir.resolve("written"), "%h"));
      assertArrayEquals(bytes(7), Files.readAllBytes(dir.resolve("written")));
    }
  }

  @Test
  void openFileSurvivesRemoteRename() throws Exception {
    Path dir = dir("one");
    Files.write(dir.resolve("file"), bytes(5_000));
    files().createDirectory(remote + "/inner", 0755);
    try (FileChannel open = FileChannel.open(dir.resolve("file"), READ, WRITE)) {
      files().rename(remote + "/file", remote + "/inner/moved", /* replace= */ true);
      open.write(ByteBuffer.wrap(bytes(300)), 5_000);
      open.force(true);
      assertEquals(5_300, open.size());
      open.truncate(5_100);
      assertArrayEquals(Arrays.copyOf(bytes(300), 100), read(open, 5_000, 1_000));
    }
    assertEquals(5_100, readCommitted("inner/moved").length);
  }

  /// Runs stat(1) on this process's open descriptor for the file, without using its name.
  private static String statDescriptor(Path file, String format) throws Exception {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      Path descriptor =
          descriptors.filter(each -> refersTo(each, file)).findFirst().orElseThrow().getFileName();
      String path = "/proc/" + ProcessHandle.current().pid() + "/fd/" + descriptor;
      return outputOf(Path.of("/"), "stat", "-L", "-c", format, path);
    }
  }

  private static boolean refersTo(Path descriptor, Path file) {
    try {
      // The kernel appends " (deleted)" for unlinked files.
      return Files.readSymbolicLink(descriptor).toString().startsWith(file.toString());
    } catch (IOException e) {
      return false; // closed concurrently
    }
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void defaultAclOverridesUmask() throws Exception {
    Path dir = dir("one");
    String script =
        "umask 027; echo x > file; mkdir inner; mkfifo pipe; stat -c %a file inner pipe";
    assertEquals("640\n750\n640", shell(dir, script + "; rm -r file inner pipe"));
    files()
        .attributes()
        .setDefaultAcl(
            remote,
            List.of(
                new AclEntry(AclEntry.Tag.OWNER, "", 7),
                new AclEntry(AclEntry.Tag.USER, "bob", 6),
                new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 5),
                new AclEntry(AclEntry.Tag.MASK, "", 7),
                new AclEntry(AclEntry.Tag.OTHER, "", 4)));
    assertEquals("664\n774\n664", shell(dir, script));
  }

  @Test
  void lseekFindsDataAndHoles() throws Exception {
    Path dir = dir("one");
    try (FileChannel open = FileChannel.open(dir.resolve("file"), CREATE, WRITE)) {
      open.write(ByteBuffer.wrap(bytes(1_000)), 0);
      open.write(ByteBuffer.wrap(bytes(10)), 100_000);
    }
    String setup = "import os; f=os.open('file',0); d=os.SEEK_DATA; h=os.SEEK_HOLE\n";
    String seeks = "print(*[os.lseek(f,*x) for x in [(0,d),(0,h),(1000,d),(100005,h)]])";
    assertEquals("0 1000 100000 100010", outputOf(dir, "python3", "-c", setup + seeks));
  }

  @Test
  void rewinddirShowsNewEntries() throws Exception {
    String perl = "opendir D, '.'; mkdir 'x'; rewinddir D; print grep /x/, readdir D";
    assertEquals("x", outputOf(dir("one"), "perl", "-e", perl));
  }

  @Test
  void cachedHardLinkNeverResolvesToWrongInode() throws Exception {
    Path home = Files.createDirectories(directory.resolve("home"));
    CliRun commands = CliRun.of(cluster.orElseThrow(), home, List.of("alice"));
    Path dir = directory.resolve("kept");
    mounts.add(MountProcess.start(commands, dir, "-o", "staleness=60", remote));
    shell(dir, "echo one > a; ln a b; echo other > new");
    files().rename(remote + "/new", remote + "/b", /* replace= */ true);
    outputOf(dir, "perl", "-e", "truncate 'a', 0 or die $!");
    assertEquals(0, readCommitted("a").length);
    assertEquals("other\n".length(), readCommitted("b").length);

    shell(dir, "echo two > c; ln c d");
    files().delete(remote + "/d");
    assertEquals("two", shell(dir, "cat c"));
  }

  @Test
  void listxattrIncludesAcls() throws Exception {
    Path dir = dir("one");
    files().attributes().setDefaultAcl(remote, files().attributes().acl(remote).access());
    // Call listxattr by system call number, since getfattr may not be installed.
    int call = System.getProperty("os.arch").equals("aarch64") ? 11 : 194;
    String perl =
        "$p = '.'; $b = ' ' x 99; syscall($ARGV[0] + 0, $p, $b, 99); print $b =~ /([\\w.]+)/";
    assertEquals(
        "system.posix_acl_default", outputOf(dir, "perl", "-e", perl, Integer.toString(call)));
  }

  @Test
  void creatorCanAppendToReadOnlyFile() throws Exception {
    String perl =
        "use Fcntl; sysopen F, 'log', O_CREAT|O_WRONLY|O_APPEND, 0444; print F 'x'; close F or die";
    outputOf(dir("one"), "perl", "-e", perl);
    assertEquals(1, readCommitted("log").length);
  }

  @Test
  void p1SynchronousAppendIsDurableOnReturn() throws Exception {
    Path dir = dir("one");
    for (StandardOpenOption syncOption :
        List.of(StandardOpenOption.DSYNC, StandardOpenOption.SYNC)) {
      Path log = dir.resolve(syncOption.name());
      try (FileChannel open =
          FileChannel.open(log, CREATE, StandardOpenOption.APPEND, syncOption)) {
        open.write(ByteBuffer.wrap(bytes(100)));
        assertArrayEquals(bytes(100), readCommitted(syncOption.name()));
      }
    }
  }

  /// Uses `io_submit`, as databases do. The kernel sends no FSYNC after such a write.
  @Test
  void p1DirectSynchronousWriteIsDurableOnCompletion() throws Exception {
    Files.write(dir("one").resolve("file"), new byte[4_096]);
    String write =
        """
        import mmap, platform, struct
        setup, submit, events = (0, 2, 4) if platform.machine() == 'aarch64' else (206, 209, 208)
        f = os.open('file', os.O_WRONLY | os.O_DIRECT | os.O_DSYNC)
        page = mmap.mmap(-1, 4096)
        page.write(b'x' * 4096)
        at = ctypes.addressof(ctypes.c_char.from_buffer(page))
        iocb = ctypes.c_char_p(struct.pack('16xHhIQQq16x', 1, 0, f, at, 4096, 0))
        ring, event = long(), ctypes.create_string_buffer(32)
        call('syscall', setup, 1, ctypes.byref(ring))
        call('syscall', submit, ring, long(1), ctypes.byref(iocb))
        call('syscall', events, ring, long(1), long(1), event, None)
        print(open(elsewhere, 'rb').read().count(b'x'))
        """;
    String elsewhere = "elsewhere = '" + dir("other").resolve("file") + "'\n";
    assertEquals("4096", python(dir("one"), elsewhere + write));
  }

  /// The kernel splits the write into several requests and sends FSYNC after the last.
  @Test
  void bufferedSynchronousWriteCommitsOnce() throws Exception {
    Path dir = dir("one");
    Files.createFile(dir.resolve("file"));
    long before = files().stat(remote + "/file").version();
    String write = "print(os.write(os.open('file', os.O_WRONLY | os.O_DSYNC), b'x' * 1100000))";
    assertEquals("1100000", python(dir, write));
    assertEquals(before + 1, files().stat(remote + "/file").version());
  }

  @Test
  void renameSupportsExchangeAndNoreplace() throws Exception {
    String script =
        """
        here, no_replace, exchange = -100, 1, 2
        def rename(source, target, how): return call('renameat2', here, source, here, target, how)
        print(rename(b'a', b'b', no_replace), rename(b'a', b'none', exchange), end=' ')
        print(rename(b'a', b'b', exchange), rename(b'b', b'c', no_replace), end=' ')
        print(open('a/inner').read() + open('c').read())
        """;
    shell(dir("one"), "printf 1 > a; mkdir b; printf 2 > b/inner");
    assertEquals("EEXIST ENOENT ok ok 21", python(dir("one"), script));
    assertEquals(List.of("a", "c"), names(dir("other")));
    assertEquals(1, readCommitted("a/inner").length);
  }

  @Test
  void punchHoleZeroesRangeAndKeepsSize() throws Exception {
    Path file = Files.write(dir("one").resolve("file"), bytes(20_000));
    String script =
        """
        f = os.open('file', os.O_RDWR)
        def punch(at, length): return call('fallocate', f, 3, long(at), long(length))
        print(punch(1000, 9000), punch(19000, 5000), os.lseek(f, 0, os.SEEK_HOLE))
        """;
    assertEquals("ok ok 1000", python(dir("one"), script));
    byte[] expected = bytes(20_000);
    Arrays.fill(expected, 1_000, 10_000, (byte) 0);
    Arrays.fill(expected, 19_000, 20_000, (byte) 0);
    assertArrayEquals(expected, Files.readAllBytes(file));
    assertArrayEquals(expected, readCommitted("file"));
  }

  @Test
  void fallocateChecksFreeSpaceAndExtendsSparsely() throws Exception {
    files().createDirectory(remote + "/limited", 0755);
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.files().quotas().set(remote + "/limited", 1_000, 10);
    }
    Files.write(dir("one").resolve("file"), bytes(100));
    String script =
        """
        def allocate(f, mode, at, length):
          print(call('fallocate', f, mode, long(at), long(length)), os.fstat(f).st_size, end=', ')
        f = os.open('file', os.O_RDWR)
        allocate(f, 0, 0, 5000)
        allocate(f, 0, 0, 10)
        allocate(f, 1, 0, 9000)
        allocate(f, 0, 0, 1 << 59)
        allocate(os.open('limited/file', os.O_CREAT | os.O_WRONLY), 1, 0, 1001)
        print(os.lseek(f, 0, os.SEEK_HOLE))
        """;
    assertEquals(
        "ok 5000, ok 5000, ok 5000, ENOSPC 5000, EDQUOT 0, 100", python(dir("one"), script));
    assertArrayEquals(Arrays.copyOf(bytes(100), 5_000), readCommitted("file"));
  }

  @Test
  void zeroRangeWorksBeyondEof() throws Exception {
    Files.write(dir("one").resolve("file"), bytes(100));
    String script =
        """
        f = os.open('file', os.O_RDWR)
        def zero(mode, at, length): return call('fallocate', f, mode, long(at), long(length))
        print(zero(16, 90, 110), zero(17, 80, 500))
        """;
    assertEquals("ok ok", python(dir("one"), script));
    assertArrayEquals(Arrays.copyOf(Arrays.copyOf(bytes(100), 80), 200), readCommitted("file"));
  }

  @Test
  void unsupportedOperationsFailAndAreLoggedOnce() throws Exception {
    MountProcess mount = mount("one");
    String script =
        """
        f = os.open('file', os.O_CREAT | os.O_RDWR)
        for _ in range(3):
          label = call('fsetxattr', f, b'other.label', b'x', long(1), 0)
        print(label.replace('ENOTSUP', 'EOPNOTSUPP'))
        """;
    assertEquals("EOPNOTSUPP", python(mount.dir(), script));
    long lines = mount.log().lines().filter(it -> it.contains("SetExtendedAttribute: ")).count();
    assertEquals(1, lines, mount.log());
  }

  @Test
  void statfsReportsQuota() throws Exception {
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.files().quotas().set(remote, 100 * 4_096, 0);
    }
    Path dir = mount("one").dir();
    Files.write(dir.resolve("file"), bytes(30 * 4_096));
    assertEquals("4096 100 70 70 255", outputOf(dir, "stat", "-f", "-c", "%S %b %f %a %l", "."));
  }

  @Test
  void timestampsHaveNanosecondPrecision() throws Exception {
    shell(dir("one"), "touch -d @1000000000.123456789 file; touch -a -d @7.000000001 file");
    FileStatus status = files().stat(remote + "/file");
    assertEquals(Instant.ofEpochSecond(1_000_000_000, 123_456_789), status.mtime());
    assertEquals(
        "7.000000001 1000000000.123456789",
        outputOf(dir("other"), "stat", "-c", "%.9X %.9Y", "file"));
  }

  @Test
  void supportsUnixDomainSockets() throws Exception {
    String script =
        """
        from socket import socket, AF_UNIX
        server, client = socket(AF_UNIX), socket(AF_UNIX)
        server.bind('socket')
        server.listen()
        client.connect('socket')
        client.send(b'hello')
        print(server.accept()[0].recv(5).decode())
        """;
    assertEquals("hello", python(dir("one"), script));
    assertEquals(FileType.SOCKET, files().stat(remote + "/socket").type());
  }

  @Test
  void temporaryFileIsInvisibleUntilItIsLinkedWithAllItsData() throws Exception {
    String script =
        """
        os.umask(0o027)
        os.mkdir('sub')
        before = os.stat('.')
        file = os.open('.', os.O_TMPFILE | os.O_RDWR, 0o666)
        os.write(file, bytes(200000))
        os.fsync(file)
        os.setxattr(file, 'user.tag', b'kept')
        status = os.fstat(file)
        assert (status.st_nlink, status.st_mode, status.st_size) == (0, 0o100640, 200000), status
        assert os.listdir('%1$s') == ['sub'] and os.stat('.') == before
        os.write(file, b'end')
        assert open(f'/proc/self/fd/{file}', 'rb').read() == bytes(200000) + b'end'
        print(flink(file, 'sub'), flink(file, 'sub/named'), os.fstat(file).st_nlink)
        linked = os.stat('%1$s/sub/named')
        print(linked.st_size, linked.st_ino == status.st_ino, os.getxattr('sub/named', 'user.tag'))
        print(flink(os.open('.', os.O_TMPFILE | os.O_WRONLY | os.O_EXCL), 'never'))
        os.chmod('sub', 0o500)
        print(call('open', b'sub', os.O_TMPFILE | os.O_RDWR, 0o600))
        """
            .formatted(dir("other"));
    try (ChangeFeed feed = files().watch(remote)) {
      assertEquals("EEXIST ok 1\n200003 True b'kept'\nENOENT\nEACCES", python(dir("one"), script));
      List<String> events = new ArrayList<>();
      while (events.size() < 3) {
        List<ChangeEvent> next = feed.next(Duration.ofSeconds(20));
        assertFalse(next.isEmpty(), events::toString);
        next.forEach(it -> events.add(it.kind() + " " + it.path().substring(remote.length())));
      }
      assertEquals(List.of("CREATED /sub", "CREATED /sub/named", "ATTRIBUTES /sub"), events);
    }
  }

  @Test
  void inotifyReportsOnlyLocalChanges() throws Exception {
    String script =
        """
        events = libc.inotify_init()
        call('inotify_add_watch', events, b'.', 0x100) # IN_CREATE
        open('%s/remote', 'w').close()
        os.stat('remote')
        open('local', 'w').close()
        print(os.read(events, 4096)[16:].rstrip(bytes(1)))
        """
            .formatted(dir("other"));
    assertEquals("b'local'", python(dir("one"), script));
  }

  @Test
  void ordinaryUserCreatesWhiteoutsButNoOtherDevices() throws Exception {
    String script =
        """
        open('z', 'w').close()
        print(call('renameat2', -100, b'z', -100, b'a', 4), os.path.isfile('a'))
        print(call('renameat2', -100, b'a', -100, b'z', 5), os.path.isfile('a'))
        for directory in '.', '%s':
          print(oct(os.stat(directory + '/z').st_mode), os.stat(directory + '/z').st_rdev)
        for mode, device in (0o20600, 0), (0o20600, 0x103), (0o60600, 0):
          print(call('mknod', b'%%o-%%d' %% (mode, device), mode, long(device)))
        """
            .formatted(dir("other"));
    assertEquals(
        "ok True\nEEXIST True\n0o20000 0\n0o20000 0\nok\nEPERM\nEPERM", python(dir("one"), script));
  }
}
