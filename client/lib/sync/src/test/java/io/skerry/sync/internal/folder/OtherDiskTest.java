package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.folder.FolderEndpointTest.DELETE;
import static io.skerry.sync.internal.folder.TestFolder.ATTRIBUTES;
import static io.skerry.sync.internal.folder.TestFolder.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Sink;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A folder on another file system than its state directory.
@ResourceLock(TestFolder.LOCK)
class OtherDiskTest {
  private static final String LEFT_IN_FOLDER = "find .skerry-sync -mindepth 2";

  @TempDir Path temp;
  private Path other;

  @BeforeEach
  void createOtherDisk() throws IOException {
    other = Files.createTempDirectory(Path.of("/dev/shm"), "skerry-test");
    assertNotEquals(Files.getAttribute(temp, "unix:dev"), Files.getAttribute(other, "unix:dev"));
  }

  @AfterEach
  void removeOtherDisk() throws Exception {
    TestFolder.shell(temp, "rm -r " + other);
  }

  private TestFolder open(DiskBackend backend) throws IOException {
    return new TestFolder(temp.resolve("folder"), other, backend);
  }

  @ParameterizedTest
  @EnumSource
  void replacedAndDeletedFilesLeaveTheFolder(DiskBackend backend) throws Exception {
    try (TestFolder folder = open(backend)) {
      folder.shell("echo 1 >deleted; echo 2 >replaced; ln -s 3 link");
      folder.apply("deleted", DELETE);
      folder.apply("replaced", content("new"));
      folder.apply("link", DELETE);
      folder.endpoint.retain("merged", new byte[] {'4'});
      for (String path : List.of("large", "abandoned")) {
        try (Sink sink = folder.endpoint.create(path, Entry.ABSENT, ATTRIBUTES, "tag")) {
          sink.write(new byte[] {'5'}, 0, 1);
          if (path.equals("large")) {
            sink.commit();
          }
        }
      }
      folder.endpoint.retainUnfinished(List.of());
      assertEquals("", folder.shell(LEFT_IN_FOLDER));
      folder.reopen();
      folder.endpoint.changes("");
      assertEquals("large replaced 5new", folder.shell("echo * $(cat *)"));
      assertEquals(
          "1\n2\n3\n4",
          folder.shell(
              "cd $state/kept; cat */*deleted */*replaced; readlink */*link; cat */*merged"));
    }
  }

  @Test
  void aFileThatIsStillOpenWaitsSoThatALateWriteIsKept() throws Exception {
    try (TestFolder folder = open(DiskBackend.LINUX)) {
      try (OutputStream out = Files.newOutputStream(folder.root.resolve("f"))) {
        out.write('a');
        folder.apply("f", DELETE);
        folder.reopen();
        out.write('b');
      }
      folder.endpoint.changes("");
      assertEquals(List.of("ab"), folder.conflictCopies("f"));
      assertEquals("", folder.shell(LEFT_IN_FOLDER));
    }
  }

  /// @param isBlocked whether nothing can be stored beside the folder, as at the root of a disk
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateWriteIsKeptWhereWritersCannotBeDetected(boolean isBlocked) throws Exception {
    if (isBlocked) {
      Files.createFile(temp.resolve(".skerry-replaced-" + other.getFileName()));
    }
    try (TestFolder folder = open(DiskBackend.PORTABLE)) {
      try (OutputStream deleted = Files.newOutputStream(folder.root.resolve("f"));
          OutputStream replaced = Files.newOutputStream(folder.root.resolve("g"))) {
        deleted.write('a');
        replaced.write('c');
        folder.apply("f", DELETE);
        folder.apply("g", content("new"));
        folder.reopen();
        folder.endpoint.changes("");
        assertEquals(isBlocked, !folder.shell(LEFT_IN_FOLDER).isEmpty());
        deleted.write('b');
        replaced.write('d');
      }
      folder.endpoint.changes("");
      assertEquals(List.of("ab"), folder.conflictCopies("f"));
      assertEquals(List.of("cd"), folder.conflictCopies("g"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm -r $state/kept/*",
        "for b in $state/kept/* ../.skerry-replaced-*/*; do"
            + " mv $b ${b%/*}/1999$(basename $b | cut -c5-); done"
      })
  void originalsGoWithTheirCopiesAfterALastCheck(String expire) throws Exception {
    try (TestFolder folder = open(DiskBackend.PORTABLE)) {
      try (OutputStream out = Files.newOutputStream(folder.root.resolve("f"))) {
        out.write('a');
        folder.apply("f", DELETE);
        out.write('b');
      }
      folder.shell(expire);
      folder.reopen();
      folder.endpoint.changes("");
      assertEquals(List.of("ab"), folder.conflictCopies("f"));
      assertEquals("", folder.shell("ls $state/kept; find .. -name '.skerry-replaced-*'"));
    }
  }

  @Test
  void aFileAboveTheLimitDoesNotTakeTheOthersOfItsBatchAlong() throws Exception {
    try (TestFolder folder = open(DiskBackend.LINUX)) {
      folder.shell("truncate -s 2G huge; echo 1 >small");
      folder.endpoint.apply(
          List.of(
              new Operation("huge", folder.endpoint.stat("huge"), DELETE),
              new Operation("small", folder.observe("small"), DELETE)));
      folder.endpoint.changes("");
      assertEquals("paths\nremoved-1-small", folder.shell(LEFT_IN_FOLDER + "; ls $state/kept/*"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aBatchIsRecoveredAfterTheFolderHasChangedItsDisk(DiskBackend backend) throws Exception {
    try (TestFolder folder = open(backend)) {
      Displacement intent = Displacement.of(0, "f", folder.write("f", "old"), Entry.ABSENT);
      folder.shell("mkdir -p $state/staging/batch; mv f $state/staging/batch/removed-0-f");
      try (Descriptor batch = backend.openRoot(other.resolve("staging/batch"), "")) {
        Displacement.writeIndex(batch, List.of(intent));
      }
      folder.reopen();
      assertEquals("old", folder.shell("cat f; ls $state/kept; test ! -e $state/staging"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void filesThatRelease010HasKeptAreMovedOut(DiskBackend backend) throws Exception {
    try (TestFolder folder = open(backend)) {
      folder.shell(
          "b=.skerry-sync/kept/2999-01-01T00-00-00.000Z_0a_12290; mkdir -p $b; echo 1 >$b/0-f");
      folder.reopen();
      assertEquals("1", folder.shell(LEFT_IN_FOLDER + "; cat $state/kept/2999*/0-f"));
    }
  }
}
