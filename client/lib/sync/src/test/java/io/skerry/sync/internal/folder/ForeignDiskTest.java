package io.skerry.sync.internal.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import com.google.common.jimfs.PathNormalization;
import com.google.common.jimfs.WatchServiceConfiguration;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.FileNames;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A folder with the names, modes and links of macOS or Windows, paired with one on Linux.
@ResourceLock(TestFolder.LOCK)
class ForeignDiskTest {
  private static final String COMPOSED = "caf\u00e9";
  private static final String DECOMPOSED = "cafe\u0301";

  enum Disk {
    /// Stores names as they are given, and finds them in any case and normalization.
    APFS,
    /// Like APFS, but decomposes names.
    HFS,
    WINDOWS;

    FileSystem create() {
      Configuration.Builder system =
          switch (this) {
            case APFS ->
                Configuration.osX().toBuilder().setNameDisplayNormalization(PathNormalization.NONE);
            case HFS ->
                Configuration.osX().toBuilder().setNameDisplayNormalization(PathNormalization.NFD);
            case WINDOWS -> Configuration.windows().toBuilder();
          };
      return Jimfs.newFileSystem(
          system
              .setAttributeViews("basic", this == WINDOWS ? "acl" : "unix")
              .setWatchServiceConfiguration(WatchServiceConfiguration.polling(1, TimeUnit.HOURS))
              .build());
    }
  }

  @TempDir Path temp;

  @SuppressWarnings("NullAway.Init")
  private TestFolder local;

  @SuppressWarnings("NullAway.Init")
  private TestFolder remote;

  @SuppressWarnings("NullAway.Init")
  private SyncState state;

  private void open(Disk disk) throws IOException {
    local = new TestFolder(disk.create().getPath("folder").toAbsolutePath(), DiskBackend.PORTABLE);
    remote = new TestFolder(temp.resolve("remote"));
    state = SyncState.inMemory();
  }

  @AfterEach
  void close() throws IOException {
    state.close();
    local.close();
    remote.close();
    local.root.getFileSystem().close();
  }

  /// Runs a pass, checks that another one changes nothing, and returns the problems by path.
  private Map<String, String> sync() throws IOException {
    local.pairWith(remote, state).sync(Scan.RETRY);
    SyncReport again = local.pairWith(remote, state).sync(Scan.RETRY);
    assertEquals(0, again.uploaded().changes() + again.downloaded().changes());
    Map<String, String> problems = new TreeMap<>();
    for (Problem problem : again.problems()) {
      problems.put(problem.path(), problem.message());
    }
    return problems;
  }

  private void move(String from, String to) throws IOException {
    Files.move(local.root.resolve(from), local.root.resolve(to));
  }

  private String remoteListing() throws Exception {
    return remote.shell("find * -printf '%p %y %m\\n' | LC_ALL=C sort");
  }

  @ParameterizedTest
  @EnumSource
  void eachKindOfChangeTravelsInBothDirections(Disk disk) throws Exception {
    open(disk);
    local.write("a/mine", "1");
    remote.write("b/theirs", "2");
    Files.write(remote.root.resolve("large"), TestFolder.random(6 << 20));
    assertEquals(Map.of(), sync());
    move("b", "c");
    local.write("a/mine", "edit");
    local.write("both", "here");
    remote.shell("printf there >both; mv a d; echo more >>large");
    assertEquals(Map.of(), sync());
    assertEquals("edit2", remote.shell("cat d/mine c/theirs"));
    assertEquals("edit", local.read("d/mine"));
    assertEquals(List.of("here"), remote.conflictCopies("both"));
    assertEquals(-1, Files.mismatch(local.root.resolve("large"), remote.root.resolve("large")));
    Files.delete(local.root.resolve("large"));
    remote.shell("rm -r c");
    assertEquals(Map.of(), sync());
    assertEquals(remote.endpoint.list("").keySet(), local.endpoint.list("").keySet());
    assertEquals(3, local.endpoint.list("").size());
  }

  @ParameterizedTest
  @EnumSource
  void namesThatDifferInCaseNeverReplaceEachOther(Disk disk) throws Exception {
    open(disk);
    remote.shell("printf lower >readme; mkdir dir; printf 1 >dir/f");
    sync();
    remote.shell("printf upper >README; mkdir Dir; printf 2 >Dir/f");
    assertEquals(Map.of("README", FileNames.COLLISION, "Dir", FileNames.COLLISION), sync());
    local.write("readme", "edit");
    Files.delete(local.root.resolve("dir/f"));
    Files.delete(local.root.resolve("dir"));
    local.pairWith(remote, state).sync(Scan.RETRY);
    assertEquals(Set.of("README"), sync().keySet());
    assertEquals("editupper2", remote.shell("cat readme README Dir/f"));
    remote.shell("rm README; mv readme ReadMe");
    assertEquals(Map.of(), sync());
    assertEquals(Set.of("ReadMe", "Dir"), local.endpoint.list("").keySet());
  }

  @ParameterizedTest
  @EnumSource(names = {"APFS", "HFS"})
  void accentsAreComposedForOthers(Disk disk) throws Exception {
    open(disk);
    remote.write(COMPOSED + "/theirs", "1");
    local.write(DECOMPOSED + ".txt", "2");
    assertEquals(Map.of(), sync());
    local.write(DECOMPOSED + "/" + DECOMPOSED, "3");
    remote.write(DECOMPOSED + ".md", "4");
    assertEquals(Map.of(DECOMPOSED + ".md", FileNames.UNSTORABLE), sync());
    assertEquals(
        Set.of(COMPOSED, COMPOSED + ".txt", DECOMPOSED + ".md"), remote.endpoint.list("").keySet());
    assertEquals(Set.of("theirs", COMPOSED), remote.endpoint.list(COMPOSED).keySet());
  }

  @Test
  void namesThatWindowsCannotStoreAreReportedAndLeftAlone() throws Exception {
    open(Disk.WINDOWS);
    List<String> names =
        List.of(
            "CON", "nul.txt", "com1 .tar.gz", "a:b", "a?", "dot.", "space ", "..\\..\\out", "C:x");
    remote.write("d/console", "fine");
    remote.write("d/renamed", "renamed");
    sync();
    remote.shell("mv d/renamed d/AUX");
    for (String name : names) {
      remote.write("d/" + name, name);
    }
    String before = remoteListing();
    Map<String, String> problems = sync();
    for (String name : names) {
      assertEquals(FileNames.UNSTORABLE, problems.get("d/" + name), name);
    }
    assertEquals(before, remoteListing());
    assertEquals(Set.of("console", "renamed"), local.endpoint.list("d").keySet());
    assertFalse(Files.exists(local.root.resolveSibling("out")));
    move("d", "e");
    local.pairWith(remote, state).sync(Scan.RETRY);
    assertEquals(names.size() + 2, remote.endpoint.list("e").size());
  }

  @Test
  void aDiskWithoutModesAndLinksChangesNeitherForOthers() throws Exception {
    open(Disk.WINDOWS);
    remote.shell(
        """
        umask 022; mkdir -m 700 d; mkdir -m 775 e
        for f in edited saved moved revived contested; do echo $f >d/$f; chmod 751 d/$f; done
        echo x >private; chmod 600 private; ln -s d link; ln -s ../private d/link
        printf same >met; chmod 755 met
        """);
    local.write("met", "same");
    assertEquals(Map.of(), sync());
    assertEquals(Set.of("d", "e", "private", "met"), local.endpoint.list("").keySet());
    local.write("d/edited", "new");
    local.write("next", "new");
    Files.delete(local.root.resolve("d/saved"));
    move("next", "d/saved");
    move("d/moved", "e/moved");
    move("private", "e/private");
    local.write("d/revived", "new");
    local.write("d/contested", "mine");
    local.write("met", "edit");
    local.write("e/new", "new");
    remote.shell("rm d/revived; echo theirs >d/contested; chmod 750 d/edited");
    assertEquals(Map.of(), sync());
    assertEquals(
        """
        d d 700
        d/contested f 751
        d/contested.copy f 751
        d/edited f 750
        d/link l 777
        d/revived f 751
        d/saved f 751
        e d 775
        e/moved f 700
        e/new f 644
        e/private f 600
        link l 777
        met f 755\
        """,
        remoteListing().replaceAll("conflict-\\S+", "copy"));
  }

  /// Windows has no inode numbers, and files that are unpacked together have the same times.
  @Test
  void renamedFilesWithEqualTimesAreNotConfused() throws Exception {
    open(Disk.WINDOWS);
    List<String> paths = List.of("d", "d/sub", "d/sub/f", "d/f", "a", "b", "secret", "script");
    remote.shell(
        """
        umask 022; mkdir -p d/sub; echo 1 >d/f; echo 2 >d/sub/f; printf a >a; printf b >b
        echo secret >secret; echo script1 >script; chmod 600 secret; chmod 755 script; chmod 750 d
        touch -d 2020-01-01 a b secret script
        """);
    sync();
    for (String path : paths) {
      Files.setAttribute(local.root.resolve(path), "creationTime", FileTime.fromMillis(1000));
    }
    sync();
    String inodes = remote.shell("stat -c %i d d/sub secret script");
    for (String path : List.of("d", "a", "b", "secret", "script")) {
      move(path, path + "2");
    }
    assertEquals(Map.of(), sync());
    assertEquals("a2 b2 d2 script2 secret2 ab", remote.shell("echo * $(cat a2 b2)"));
    assertEquals(inodes, remote.shell("stat -c %i d2 d2/sub secret2 script2"));
    assertEquals("750\n600\n755", remote.shell("stat -c %a d2 secret2 script2"));
  }

  /// Some disks report another time as the creation time.
  @Test
  void aRenamedDirectoryWithAnotherIdKeepsItsModeAndLinks() throws Exception {
    open(Disk.WINDOWS);
    remote.shell(
        """
        umask 022; mkdir -m 700 d d/sub; echo 1 >d/sub/f; ln -s sub d/link
        mkdir -m 777 open; echo 2 >open/g
        """);
    sync();
    move("d", "e");
    for (String path : List.of("e", "e/sub")) {
      Files.setAttribute(local.root.resolve(path), "creationTime", FileTime.fromMillis(1000));
    }
    local.write("new/h", "3");
    move("open/g", "new/g");
    Files.delete(local.root.resolve("open"));
    assertEquals(Map.of(), sync());
    assertEquals(
        """
        e d 700
        e/link l 777
        e/sub d 700
        e/sub/f f 644
        new d 755
        new/g f 644
        new/h f 644\
        """,
        remoteListing());
  }

  @ParameterizedTest
  @EnumSource
  void anotherSpellingDoesNotEvadeARuleOfTheDevice(Disk disk) throws Exception {
    open(disk);
    Files.writeString(local.state.resolve("ignore"), "/.git/hooks\n/.git/config\n");
    for (String path : List.of("Hooks/post-checkout", "CONFIG", "con\ufb01g", "HEAD")) {
      remote.write(".git/" + path, "x");
    }
    assertEquals(Map.of(), sync());
    assertEquals(Set.of("HEAD"), local.endpoint.list(".git").keySet());
  }

  @ParameterizedTest
  @EnumSource
  void desktopFilesStayLocalAndDoNotKeepADirectory(Disk disk) throws Exception {
    open(disk);
    local.write("d/.DS_Store", "x");
    local.write("d/Thumbs.db", "x");
    local.write("d/f", "x");
    assertEquals(Map.of(), sync());
    assertEquals("f", remote.shell("ls -A d"));
    remote.shell("rm -r d");
    assertEquals(Map.of(), sync());
    assertEquals(Map.of(), local.endpoint.list(""));
  }

  @Test
  void aFolderWithoutEventsIsPolled() throws Exception {
    open(Disk.WINDOWS);
    local.write("d/f", "1");
    Semaphore calls = new Semaphore(0);
    local.endpoint.watch(calls::release);
    assertTrue(calls.tryAcquire(30, TimeUnit.SECONDS));
    String cursor = local.endpoint.changes("").cursor();
    local.write("d/f", "22");
    assertTrue(calls.tryAcquire(30, TimeUnit.SECONDS));
    assertEquals(Set.of(""), local.endpoint.changes(cursor).paths());
  }
}
