package io.skerry.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.skerry.disk.DiskException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// What transfers and sync expect of every backend.
@ParameterizedClass
@EnumSource
final class DescriptorContractTest {
  enum Disk {
    LINUX,
    PORTABLE,
    MACOS,
    WINDOWS
  }

  private static final byte[] KEY = "user.größe".getBytes(UTF_8);

  private final Disk disk;
  private final DiskBackend backend;
  private final Path path;
  private final Descriptor root;

  DescriptorContractTest(Disk disk, @TempDir Path temp) throws IOException {
    this.disk = disk;
    backend = disk == Disk.LINUX ? DiskBackend.LINUX : DiskBackend.PORTABLE;
    path =
        Files.createDirectory(
            switch (disk) {
              case LINUX, PORTABLE -> temp.resolve("root");
              case MACOS ->
                  inMemory(
                      Configuration.osX().toBuilder().setAttributeViews("unix", "user").build());
              case WINDOWS -> inMemory(Configuration.windows());
            });
    root = backend.openRoot(path, "");
    Files.writeString(path.resolve("file"), "content");
    Files.writeString(Files.createDirectory(path.resolve("dir")).resolve("inner"), "inner");
  }

  private static Path inMemory(Configuration configuration) {
    return Jimfs.newFileSystem(configuration).getPath("root").toAbsolutePath();
  }

  @AfterEach
  void close() {
    root.close();
  }

  private static void assertFails(Kind kind, String path, Executable operation) {
    DiskException failure = assertThrows(DiskException.class, operation);
    assertTrue(failure.is(kind), failure.toString());
    assertEquals(path, failure.getFile());
  }

  private static String text(Descriptor directory, String name) throws IOException {
    try (Descriptor file = directory.open(name)) {
      return new String(file.readAll(), UTF_8);
    }
  }

  @Test
  void readsWhatItHasWritten() throws IOException {
    byte[] data = new byte[2 * Descriptor.BUFFER_BYTES + 3];
    new Random(1).nextBytes(data);
    try (Descriptor file = root.create("new")) {
      file.write(5, data);
      assertArrayEquals(data, file.read(5, data.length + 10));
      byte[] part = new byte[4];
      assertEquals(2, file.read(6, part, 1, 2));
      assertArrayEquals(new byte[] {0, data[1], data[2], 0}, part);
      file.truncate(6);
      file.truncate(7);
      file.sync();
      assertArrayEquals(new byte[] {0, 0, 0, 0, 0, data[0], 0}, file.readAll());
    }
  }

  @Test
  void holesHideNoData() throws IOException {
    long offset = 4 << 20;
    try (Descriptor file = root.create("sparse")) {
      file.write(offset, new byte[] {1});
      assertTrue(file.nextData(0) <= offset);
      assertEquals(offset, file.nextData(offset));
      assertTrue(file.nextHole(offset) > offset);
    }
  }

  @Test
  void reportsTheStatusOfEntriesAndPaths() throws IOException {
    Stat file = root.status("file");
    assertTrue(file.isFile() && root.status("dir").isDirectory() && root.status().isDirectory());
    assertEquals(7, file.size());
    assertEquals(Files.getLastModifiedTime(path.resolve("file")).toInstant(), file.mtime());
    assertEquals(backend.userId(path), file.uid());
    assertTrue(file.isSameInode(backend.status(path.resolve("file"), /* follow= */ false)));
    assertFalse(root.finds("missing") || root.finds("n".repeat(300)));
    assertFalse(backend.status(path.resolve("missing"), /* follow= */ true).exists());
  }

  /// Sync has stored these values.
  @Test
  void derivesIdsAndStampsFromTheSameFieldsAsEarlierReleases() throws IOException {
    root.setTimes("file", Optional.of(Instant.ofEpochSecond(1_600_000_000, 7)), Optional.empty());
    Path file = path.resolve("file");
    Stat status = root.status("file");
    long factor = 0x9e3779b97f4a7c15L;
    long id =
        switch (disk) {
          case LINUX ->
              (Long) Files.getAttribute(file, "unix:ino") * factor
                  + (status.btime().equals(Instant.EPOCH) ? 0 : nanos(file, "creationTime"));
          case PORTABLE, MACOS -> ((Number) Files.getAttribute(file, "unix:ino")).longValue();
          case WINDOWS -> nanos(file, "creationTime");
        };
    long change = disk == Disk.WINDOWS ? "file".hashCode() : nanos(file, "unix:ctime");
    assertEquals(id, status.id());
    assertEquals(1_600_000_000_000_000_007L * factor + change, status.stamp());
  }

  private static long nanos(Path file, String attribute) throws IOException {
    return ((FileTime) Files.getAttribute(file, attribute)).to(TimeUnit.NANOSECONDS);
  }

  @Test
  void listsAndRemovesEntries() throws IOException {
    root.makeDirectory("größe", 0700);
    assertEquals(Set.of("file", "dir", "größe"), Set.copyOf(root.names()));
    root.removeDirectory("größe");
    root.remove("file");
    root.remove("file");
    assertEquals(List.of("dir"), root.children().stream().map(Descriptor.Child::name).toList());
  }

  @Test
  void namesTheCauseAndThePathOfAFailure() throws IOException {
    assertFails(Kind.EXISTS, "file", () -> root.create("file"));
    assertFails(Kind.EXISTS, "dir", () -> root.makeDirectory("dir", 0700));
    assertFails(Kind.NOT_EMPTY, "dir", () -> root.removeDirectory("dir"));
    assertFails(Kind.WRONG_TYPE, "file", () -> root.removeDirectory("file"));
    assertFails(Kind.WRONG_TYPE, "file", () -> root.openOrCreateDirectory("file"));
    try (Descriptor directory = root.openOrCreateDirectory("dir")) {
      assertFails(Kind.NOT_FOUND, "dir/missing", () -> directory.open("missing"));
    }
  }

  @Test
  void replacesAnEntryOnlyIfAsked() throws IOException {
    try (Descriptor directory = root.openDirectory("dir")) {
      for (boolean isPrivate : List.of(false, true)) {
        assertFalse(root.renameIfAbsent("file", directory, "inner", isPrivate));
      }
      assertTrue(root.renameIfAbsent("file", directory, "moved", /* isPrivate= */ true));
      assertFalse(root.finds("file"));
      assertEquals("inner", text(directory, "inner"));
      directory.rename("moved", directory, "inner");
      assertEquals("content", text(directory, "inner"));
    }
  }

  @Test
  void followsNoLink() throws IOException {
    if (disk == Disk.WINDOWS) {
      assertFails(Kind.UNSUPPORTED, "link", () -> root.makeLink("link", "dir"));
      Files.createSymbolicLink(path.resolve("link"), path.getFileSystem().getPath("dir"));
    } else {
      root.makeLink("link", "dir");
    }
    Files.createDirectory(path.resolve("dir/deep"));
    assertTrue(root.status("link").isLink());
    assertEquals("dir", new String(root.readLink("link"), UTF_8));
    assertFails(Kind.WRONG_TYPE, "link", () -> root.open("link"));
    assertFails(Kind.WRONG_TYPE, "link", () -> root.openDirectory("link"));
    assertEquals(Optional.empty(), root.tryOpenBeneath("link/deep"));
    assertTrue(backend.status(path.resolve("link"), /* follow= */ true).isDirectory());
    try (Descriptor located = backend.locate(path.resolve("link"))) {
      assertEquals(Set.of("inner", "deep"), Set.copyOf(located.names()));
      assertEquals("inner", Files.readString(located.location().resolve("inner")));
    }
  }

  @Test
  void setsTheAttributesOfAnEntryAndOfAnOpenFile() throws IOException {
    Instant time = Instant.ofEpochSecond(1_500_000_000, 100);
    root.setMode("file", 0640);
    root.setTimes("file", Optional.of(time), Optional.of(time.plusSeconds(1)));
    root.setOwners("file", -1, root.status().gid());
    Stat status = root.status("file");
    assertEquals(status.isUnix() ? 0640 : 0644, status.mode() & 07777);
    assertEquals(List.of(time, time.plusSeconds(1)), List.of(status.mtime(), status.atime()));
    try (Descriptor file = root.open("file")) {
      file.setMode(0604);
      file.setMtime(1_400_000_000 * Stat.SECOND);
      assertEquals(status.isUnix() ? 0604 : 0644, file.status().mode() & 07777);
      assertEquals(Instant.ofEpochSecond(1_400_000_000), file.status().mtime());
    }
  }

  @Test
  void storesExtendedAttributesExceptOnWindows() throws IOException {
    assertEquals(Optional.empty(), root.xattr("file", KEY));
    if (disk == Disk.WINDOWS) {
      assertThrows(DiskException.class, () -> root.setXattr("file", KEY, new byte[1]));
      return;
    }
    try (Descriptor file = root.open("file")) {
      for (byte[] value : List.of(new byte[] {1, 0, 2}, new byte[0])) {
        root.setXattr("file", KEY, value);
        assertArrayEquals(value, file.xattr("", KEY).orElseThrow());
      }
      assertTrue(root.xattrKeys("file").stream().anyMatch(key -> Arrays.equals(key, KEY)));
      file.removeXattr("", KEY);
      file.removeXattr("", KEY);
      assertEquals(Optional.empty(), root.xattr("file", KEY));
    }
  }

  @Test
  void aHardLinkNamesTheSameFile() throws IOException {
    root.makeHardLink("second", path.resolve("file"));
    Files.writeString(path.resolve("file"), "changed");
    assertEquals("changed", text(root, "second"));
  }

  @Test
  void aLockExcludesOthersUntilItIsClosed() throws IOException {
    try (Descriptor holder = root.openOrCreate("lock")) {
      assertTrue(holder.tryLock());
      try (Descriptor other = root.openOrCreate("lock")) {
        assertFalse(other.tryLock());
      }
    }
    try (Descriptor next = root.openOrCreate("lock")) {
      assertTrue(next.tryLock());
    }
  }
}
